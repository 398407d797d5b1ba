@import io.flotilla.client.groups.Group
@import io.flotilla.client.groups.GroupType
@import io.flotilla.client.groups.Seek
@import io.flotilla.console.groups.SeekForm
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param SeekForm.Model model
!{Group group = model.group(); boolean live = !group.members().isEmpty(); boolean refused = live && group.type() == GroupType.STREAMS;}
@template.groups.frame(visit = visit, group = group, content = @`
  <form class="toolbar" method="get" action="/group/seek">
    <input type="hidden" name="id" value="${group.id()}">
    <label>Seek to @template.ui.select(visit = visit, name = "to", options = List.of("start", "The oldest record", "end", "The end", "time", "A time", "offset", "An offset"))</label>
    @template.ui.position(visit = visit)
    <label>Topic <input name="topic" value="${visit.text("topic")}" list="topics" placeholder="All that it reads" autocomplete="off"></label>
    <datalist id="topics">@for(String topic : SeekForm.topics(visit, group))<option value="${topic}"></option>@endfor</datalist>
    <label>Partitions <input name="partition" value="${visit.text("partition")}" size="7" placeholder="All" title="A number, or a range such as 0-9" autocomplete="off"></label>
    <button class="${model.preview() == null ? "primary" : null}">Preview</button>
  </form>
  <div class="stack">
    @if(refused)@template.groups.occupied(group = group)@endif
    @if(model.preview() == null)
      <section class="card">@template.ui.empty(title = "Choose where the group reads next", content = @`The preview shows each new offset, and changes nothing.`)</section>
    @elseif(model.preview().failed())
      <p class="notice bad" role="alert">@template.ui.prose(text = model.preview().problem())</p>
    @else
      !{SeekForm.Plan preview = model.preview().get(); Paging<Seek.Step> paging = Paging.of(visit, preview.steps());}
      <section class="card">
        <header><h2>Preview</h2>
          <span class="muted">The group would read ${Formats.count(preview.repeated(), "offset")} again and skip ${Formats.number(preview.skipped())}.</span>
        </header>
        <div class="table"><table>
          <thead><tr><th>Partition</th><th class="num wide-only">Now</th><th class="num">Afterwards</th><th class="num">Change</th></tr></thead>
          <tbody>
          @for(Seek.Step step : paging.items())
            !{long distance = SeekForm.Plan.distance(step);}
            <tr>
              <td class="wrap">${step.partition().toString()}</td>
              <td class="num wide-only">${Formats.number(step.offset())}</td>
              <td class="num">${Formats.number(step.newOffset())}</td>
              <td class="num">
                @if(distance < 0)<span class="badge info">${Formats.number(-distance)} back</span>
                @elseif(distance > 0)<span class="badge warn">${Formats.number(distance)} ahead</span>
                @else<span class="muted">${step.offset() == null ? "First offset" : "None"}</span>@endif
              </td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = paging)
      </section>
      @if(!refused)
        <section class="card narrow">
          @template.ui.form(visit = visit, action = preview.action(), submit = live ? "Seek live" : "Set offsets", danger = true, content = @`
            @template.ui.preview(visit = visit, preview = preview.loss())
            @if(visit.text("to").equals("end"))<p>The group also skips the records that arrive until you confirm.</p>@endif
            @if(group.type() == GroupType.SHARE)<p>A share group forgets what it has acknowledged in these partitions.</p>@endif
            @if(live)<p>This pauses the members, sets the offsets and resumes them. A paused group stays paused. If members need over 20 seconds to stop, pause the group first.</p>@endif
            @template.ui.confirm(name = group.id())
          `)
        </section>
      @endif
    @endif
  </div>
`)
