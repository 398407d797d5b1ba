<%-- A partition of a move. The cluster leaves out the names of topics that the user may not describe. --%>
@import io.flotilla.console.web.Links
@param String topic
@param int partition
@if(topic.isEmpty())<span class="muted">a topic that you may not see</span>@else<a href="${Links.partition(topic, partition)}">${topic}-${partition}</a>@endif
