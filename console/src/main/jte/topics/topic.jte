@import io.flotilla.client.topics.TopicDetails
@import io.flotilla.console.topics.*
@import io.flotilla.console.web.*
@param Visit visit
@param TopicPage.Model model
!{TopicDetails topic = model.topic();}
@template.topics.frame(visit = visit, topic = topic.name(), content = @`
  <div class="stack" id="topic" data-live="3000">
    @if(model.mirror() != null)
      <p class="notice info">
        <strong>This topic is a mirror, and refuses writes.</strong>
        Link <a href="/mirrors">${model.mirror().link()}</a> copies it from cluster <span class="mono">${model.mirror().sourceClusterId()}</span>.
      </p>
    @endif
    <dl class="stats">
      <div><dt>Partitions</dt><dd>${Formats.number(topic.partitions().size())}</dd></div>
      <div><dt>Replicas</dt><dd>${topic.replicationFactor()}</dd></div>
      <div><dt>Size of one copy</dt><dd>${Formats.bytes(topic.bytes())}</dd></div>
      @if(model.offsets() != null)<div><dt>Offsets in use</dt><dd>${Formats.number(model.offsets())}</dd></div>@endif
    </dl>
    <section class="card">
      <header><h2>Partitions</h2><span class="muted">Open one to see its Raft group.</span></header>
      <div class="table"><table>
        <thead><tr>
          <th>Partition</th><th>State</th><th>Leader</th><th>Replicas</th>
          <th class="num">First offset</th><th class="num">Next offset</th><th class="num">Size</th>
        </tr></thead>
        <tbody>
        @for(TopicDetails.Partition partition : model.partitions().items())
          !{Replication state = Replication.of(partition);}
          <tr>
            <td><a href="${Links.partition(topic.name(), partition.number())}">Partition ${partition.number()}</a></td>
            <td><span class="badge ${state.tone()}">${state.label()}</span></td>
            <td>${Formats.number(partition.leader())}</td>
            <td>
              @for(int broker : partition.replicas())
                @if(partition.inSync().contains(broker))<span class="badge">${broker}</span>@else<span class="badge warn">${broker} out of sync</span>@endif
              @endfor
            </td>
            <td class="num">${Formats.number(partition.start())}</td>
            <td class="num">${Formats.number(partition.end())}</td>
            <td class="num">${Formats.bytes(partition.bytes())}</td>
          </tr>
        @endfor
        </tbody>
      </table></div>
      @template.ui.pager(visit = visit, paging = model.partitions())
    </section>
    <section class="card">
      <header><h2>Groups that read it</h2></header>
      @template.ui.missing(what = "the groups", part = model.readers())
      @if(!model.readers().isMissing())@template.topics.readers(readers = model.readers().get())@endif
    </section>
  </div>
`)
