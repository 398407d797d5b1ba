<%-- Offers to delete the offsets of topics that no member reads. It stays outside the live part, which would reset the choice. --%>
@import io.flotilla.client.groups.Group
@import io.flotilla.console.groups.DeleteOffsetsForm
@import io.flotilla.console.web.Visit
@import java.util.List
@param Visit visit
@param Group group
!{List<String> topics = DeleteOffsetsForm.topics(visit, group);}
@if(!topics.isEmpty())
  <section class="card narrow">
    <header><h2>Topics that no member reads</h2></header>
    <form class="form" method="get" action="/group/delete-offsets">
      <p class="muted">Their offsets count in the lag. Delete them if the group has left the topic for good.</p>
      <input type="hidden" name="id" value="${group.id()}">
      <label><span>Topic</span>
        <select name="topic">@for(String topic : topics)<option>${topic}</option>@endfor</select>
      </label>
      <div class="row"><button>Delete offsets…</button></div>
    </form>
  </section>
@endif
