@import io.flotilla.console.topics.*
@import io.flotilla.console.web.*
@param Visit visit
@param Paging<TopicListPage.Row> model
@template.layout(visit = visit, title = "Topics", section = "Topics", content = @`
  <div class="heading">
    <h1>Topics</h1>
    @if(!visit.readOnly())<a class="button primary push" href="/new-topic">Create topic</a>@endif
  </div>
  <form class="toolbar" role="search" action="/topics">
    <input type="search" name="q" value="${visit.text("q")}" placeholder="Search by name" aria-label="Search by name">
    <input type="hidden" name="sort" value="${visit.text("sort")}">
    <label class="check"><input type="checkbox" name="internal" data-submit checked="${!visit.text("internal").isEmpty()}"> Show internal topics</label>
  </form>
  <section class="card" id="topics" data-live="5000">
    @if(model.total() > 0)
      <div class="table"><table>
        <thead><tr>
          @template.ui.sort(visit = visit, key = "name", label = "Name")
          @template.ui.sort(visit = visit, key = "state", label = "State")
          @template.ui.sort(visit = visit, key = "partitions", label = "Partitions", number = true)
          @template.ui.sort(visit = visit, key = "replicas", label = "Replicas", number = true)
          @template.ui.sort(visit = visit, key = "size", label = "Size", number = true)
        </tr></thead>
        <tbody>
        @for(TopicListPage.Row row : model.items())
          <tr>
            <td class="wrap"><a href="${Links.topic(row.name())}">${row.name()}</a> @if(row.internal())<span class="badge">internal</span>@endif</td>
            <td><span class="badge ${row.state().tone()}">${row.state().label()}</span></td>
            <td class="num">${Formats.number(row.partitions())}</td>
            <td class="num">${row.replicationFactor()}</td>
            <td class="num">${Formats.bytes(row.bytes())}</td>
          </tr>
        @endfor
        </tbody>
      </table></div>
      @template.ui.pager(visit = visit, paging = model)
    @elseif(!visit.text("q").isBlank())
      @template.ui.empty(title = "No topic matches", content = @`Try a shorter search, or <a href="/topics">show all topics</a>.`)
    @elseif(!visit.user().isEmpty())
      @template.ui.empty(title = "No topics to show", content = @`There are none yet, or your user may not describe them.`)
    @else
      @template.ui.empty(title = "No topics yet", content = @`Create the first one, here or with <code>flotilla topic create NAME</code>.`)
    @endif
  </section>
`)
