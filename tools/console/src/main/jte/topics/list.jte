@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.client.admin.Traffic
@import io.flotilla.console.groups.QueueReports
@import io.flotilla.console.topics.*
@import io.flotilla.console.web.*
@param Visit visit
@param Paging<TopicListPage.Row> model
@template.layout(visit = visit, title = "Topics", section = "Topics", content = @`
  <div class="heading">
    <h1>Topics</h1>
    @if(visit.may().onCluster(Operation.DESCRIBE))<a href="/topic-rules">Rules</a>@endif
    @if(!visit.readOnly() && visit.may().createTopics())<a class="button primary push" href="/new-topic">Create topic</a>@endif
  </div>
  <%-- A team starts here, and cannot see the overview's finding. --%>
  @if(!visit.may().onCluster(Operation.DESCRIBE))@template.groups.lettersNotice(queues = QueueReports.of(visit))@endif
  <form class="toolbar" role="search" action="/topics">
    <input type="search" name="q" value="${visit.text("q")}" placeholder="Search by name" aria-label="Search by name">
    <input type="hidden" name="sort" value="${visit.text("sort")}">
    <label class="check"><input type="checkbox" name="internal" data-submit checked="${!visit.text("internal").isEmpty()}"> Show internal topics</label>
  </form>
  <section class="card" id="topics" data-live="3000">
    @if(model.total() > 0)
      <div class="table"><table class="cards">
        <thead><tr>
          @template.ui.sort(visit = visit, key = "name", label = "Name")
          @template.ui.sort(visit = visit, key = "state", label = "State")
          @template.ui.sort(visit = visit, key = "partitions", label = "Partitions", number = true)
          @template.ui.sort(visit = visit, key = "replicas", label = "Replicas", number = true)
          <th>Cleanup</th><th>Retention</th>
          @template.ui.sort(visit = visit, key = "in", label = "In", number = true)
          @template.ui.sort(visit = visit, key = "out", label = "Out", number = true)
          @template.ui.sort(visit = visit, key = "size", label = "Size", number = true)
        </tr></thead>
        <tbody>
        @for(TopicListPage.Row row : model.items())
          <tr>
            <td class="wrap">
              <a href="${Links.topic(row.topic().name())}">${row.topic().name()}</a>
              @if(row.topic().isInternal())<span class="badge">internal</span>@endif
              @if(row.isTiered())<span class="badge info">tiered</span>@endif
              @if(row.rules().isProtected())<span class="badge">protected</span>@endif
            </td>
            <td data-label="State"><span class="badge ${row.state().tone()}">${row.state().label()}</span>@if(!row.outage().isEmpty())<small>${row.outage()}</small>@endif</td>
            <td data-label="Partitions" class="num">${Formats.number(row.topic().partitions().size())}</td>
            <td data-label="Replicas" class="num">${row.replicationFactor()}</td>
            <td data-label="Cleanup" class="words">${row.rules().policy()}</td>
            <td data-label="Retention" class="words">${row.rules().retention()}</td>
            <td data-label="In" class="num">${row.rate(Traffic.TopicRates::producedBytesPerSecond)}</td>
            <td data-label="Out" class="num">${row.rate(Traffic.TopicRates::fetchedBytesPerSecond)}</td>
            <td data-label="Size" class="num">
              @if(row.sizes() == null)–@else@template.topics.size(total = row.sizes().totalBytes(), local = row.sizes().bytes(), tiered = row.sizes().remoteBytes())@endif
            </td>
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
