@import io.flotilla.wire.text.Amounts
@import io.flotilla.client.TopicPartition
@import io.flotilla.client.groups.Group
@import io.flotilla.client.groups.GroupType
@import io.flotilla.client.queues.Backlog
@import io.flotilla.console.groups.*
@import io.flotilla.console.web.*
@import java.time.Duration
@param Visit visit
@param GroupPages.Details model
!{Group group = model.group(); Trend trend = model.verdict().trend(); Paging<Group.Progress> paging = Paging.of(visit, group.partitions());}
@template.groups.frame(visit = visit, group = group, content = @`
  <div class="stack" id="offsets" data-live="3000">
    @template.groups.verdict(verdict = model.verdict())
    <dl class="stats">
      <div><dt>Lag</dt><dd>${GroupPages.lag(group)}</dd></div>
      @if(group.type() != GroupType.SHARE)<div><dt>Oldest unread</dt><dd>${GroupPages.age(group.ageMs())}</dd></div>@endif
      <div><dt>Members</dt><dd>${Formats.number(group.members().size())}</dd></div>
      <div><dt>Partitions</dt><dd>${Formats.number(group.partitions().size())}</dd></div>
    </dl>
    @if(group.type() == GroupType.SHARE)
      !{Backlog.Counts total = model.backlog().total();}
      <dl class="stats">
        <div><dt>Ready</dt><dd>${Formats.number(total.ready())}</dd></div>
        <div><dt>In flight</dt><dd>${Formats.number(total.inFlight())}</dd></div>
        <div><dt>Waiting</dt><dd>${Formats.number(total.waiting())}</dd></div>
        <div><dt>Dead</dt><dd>${model.letters()}</dd></div>
        <div><dt>Oldest unfinished</dt><dd>${total.oldest("–")}</dd></div>
      </dl>
    @endif
    @if(!trend.samples().isEmpty())
      <section class="card">
        <header><h2>Lag</h2>
          <span class="muted">@if(trend.isKnown())The last ${Amounts.duration(Duration.ofMillis(trend.spanMillis()))}, at most ${Formats.number(trend.highest())}@else Measured while this page is open@endif</span>
        </header>
        <div class="body lag-chart">@if(trend.isKnown())@template.groups.line(trend = trend)@endif</div>
      </section>
    @endif
    <section class="card">
      @if(paging.total() > 0)
        <div class="table"><table>
          <thead><tr>
            <th>Partition</th><th class="num">${group.type() == GroupType.SHARE ? "Start" : "Committed"}</th>
            <th class="num wide-only">End</th><th class="num">Lag</th>
            @if(model.backlog().isKnown())<th class="num wide-only">Ready</th><th class="num wide-only">In flight</th><th class="num wide-only">Waiting</th><th class="num wide-only">Oldest</th>
            @else<th class="num wide-only">Oldest unread</th>@endif
            <th class="wide-only">Read by</th>
          </tr></thead>
          <tbody>
          @for(Group.Progress progress : paging.items())
            !{TopicPartition partition = progress.partition();}
            <tr>
              <td class="wrap">@template.ui.partition(visit = visit, partition = partition)</td>
              <td class="num">
                @if(progress.offset() == null)–@else
                  @template.ui.records(visit = visit, topic = partition.topic(), href = Links.topic(partition.topic()) + "/records?from=offset&at=" + progress.offset() + "&partition=" + partition.partition(), label = Formats.number(progress.offset()), title = "The records that the group reads next")
                @endif
              </td>
              <td class="num wide-only">${Formats.number(progress.end())}</td>
              <td class="num">@if(progress.end() == null)<span class="badge warn">No leader</span>@elseif(progress.lag() == null)Unknown@else${Formats.number(progress.lag())}@endif</td>
              @if(model.backlog().isKnown())
                !{Backlog.Counts counts = model.backlog().in(partition);}
                <td class="num wide-only">${Formats.number(counts.ready())}</td>
                <td class="num wide-only">${Formats.number(counts.inFlight())}</td>
                <td class="num wide-only">${Formats.number(counts.waiting())}</td>
                <td class="num wide-only">${counts.oldest("–")}</td>
              @else
                <td class="num wide-only">${GroupPages.age(progress.ageMs())}</td>
              @endif
              <td class="wrap wide-only">
                @if(progress.members().size() == 1)
                  <bdi>${progress.members().get(0).clientId()}</bdi> <span class="muted">${GroupPages.host(progress.members().get(0))}</span>
                @else
                  <span class="muted">${progress.members().isEmpty() ? "Nobody" : Formats.count(progress.members().size(), "member")}</span>
                @endif
              </td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = paging)
      @elseif(group.readsPartitions())
        @template.ui.empty(title = "No offsets", content = @`They appear when a member gets partitions or commits.`)
      @else
        @template.ui.empty(title = "This group reads no partitions", content = @`Its members share other work. The tab Members lists them.`)
      @endif
    </section>
    @if(model.verdict().history() != null)@template.groups.rebalances(history = model.verdict().history())@endif
  </div>
  @template.groups.unread(visit = visit, group = group)
`)
