<%-- Points to the dead letters that the user may see, if there are any. --%>
@import io.flotilla.client.admin.KeptJobs
@import io.flotilla.client.queues.QueueReport
@import io.flotilla.console.web.*
@param QueueReport queues
!{long letters = KeptJobs.total(queues.kept());}
@if(letters > 0)
  <p class="notice warn"><strong>${Formats.count(letters, "job")} failed.</strong> <a href="/dead-letters">Redrive or discard the dead letters</a>.</p>
@endif
