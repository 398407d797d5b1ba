@import io.flotilla.console.groups.GroupPages
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param GroupPages.Listing model
@template.layout(visit = visit, title = "Groups", section = "Groups", head = @`<link rel="stylesheet" href="/assets/groups.css">`, content = @`
  <div class="heading"><h1>Groups</h1></div>
  <form class="toolbar" method="get" action="/groups" role="search">
    <input type="search" name="q" value="${visit.text("q")}" placeholder="Search groups" aria-label="Search groups">
    <label><span class="hidden-label">Type</span>@template.ui.select(visit = visit, name = "type", submit = true, options = List.of("", "All types", "classic", "Classic", "consumer", "Consumer", "share", "Share", "streams", "Streams"))</label>
    <input type="hidden" name="sort" value="${visit.text("sort")}">
    <button>Search</button>
  </form>
  <div class="stack" id="groups" data-live="3000">
    @template.ui.partial(what = "groups", partial = model.all())
    @template.groups.lettersNotice(queues = model.queues())
    !{boolean hasLetters = !model.queues().kept().isEmpty();}
    @if(model.rows().items().stream().anyMatch(row -> row.group() != null && row.group().lacksEnds()))
      <p class="notice warn"><strong>Some lags are incomplete.</strong> They leave out partitions whose leader did not answer.</p>
    @endif
    <section class="card">
      @if(model.rows().total() > 0)
        <header><h2>${Formats.count(model.all().items().size(), "group")}</h2><span class="muted">${Formats.number(model.idleTimes().size())} idle</span></header>
        <div class="table"><table>
          <thead><tr>
            @template.ui.sort(visit = visit, key = "name", label = "Group")<th class="wide-only">Type</th><th>State</th><th class="num wide-only">Idle for</th><th class="num wide-only">Members</th>
            <th class="wide-only">Topics</th>@template.ui.sort(visit = visit, key = "lag", label = "Lag", number = true)@if(hasLetters)<th class="num">Dead</th>@endif<th class="num wide-only">Oldest unread</th><th class="wide-only verdict-column">Verdict</th>
          </tr></thead>
          <tbody>
          @for(GroupPages.Row row : model.rows().items())
            <tr>
              <td class="wrap"><a href="${Links.group(row.listed().id())}">${row.listed().id()}</a></td>
              <td class="wide-only">${row.listed().type().toString()}</td>
              <td>@template.groups.state(state = row.listed().state())</td>
              <td class="num wide-only">${model.idle(row)}</td>
              @if(row.group() == null)
                <td class="muted" colspan="${hasLetters ? 6 : 5}">No details</td>
              @else
                <td class="num wide-only">${Formats.number(row.group().members().size())}</td>
                <td class="wrap wide-only">@template.ui.topics(names = row.group().topics())</td>
                <td class="num">${GroupPages.lag(row.group())}</td>
                @if(hasLetters)
                  !{long letters = model.queues().letters(row.listed().id());}
                  <td class="num">@if(letters > 0)<a href="${Links.deadLetters(row.listed().id())}">${Formats.number(letters)}</a>@else–@endif</td>
                @endif
                <td class="num wide-only">${GroupPages.age(row.group().ageMs())}</td>
                <td class="wide-only verdict-column">@if(row.verdict() == null)–@else<span class="badge ${row.verdict().tone()}">${row.verdict().explanation().outlook()}</span>@endif</td>
              @endif
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = model.rows())
      @elseif(!model.all().items().isEmpty())
        @template.ui.empty(title = "No group matches", content = @`Change the search, or <a href="/groups">show all groups</a>.`)
      @else
        @template.ui.empty(title = "No groups", content = @`
          A group appears when a consumer joins it, for example with <code>flotilla consume TOPIC --group NAME</code>.
          @if(!visit.user().isEmpty())You see only the groups that you may describe.@endif
        `)
      @endif
    </section>
  </div>
`)
