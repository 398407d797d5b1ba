@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.client.topics.TopicDetails
@import io.flotilla.console.topics.*
@import io.flotilla.console.web.*
@param Visit visit
@param TopicPage.Model model
!{TopicDetails topic = model.topic(); boolean linked = visit.may().onCluster(Operation.DESCRIBE);}
@template.topics.frame(visit = visit, topic = topic.name(), head = @`<link rel="stylesheet" href="/assets/topics.css">`, content = @`
  <div class="stack" id="topic" data-live="3000">
    @if(model.mirror() != null)
      <p class="notice info">
        <strong>This topic is a mirror, and refuses writes.</strong>
        Link <a href="/mirrors">${model.mirror().link()}</a> copies it from cluster <span class="mono">${model.mirror().sourceClusterId()}</span>.
      </p>
    @endif
    @if(model.table() != null)
      <p class="notice ${model.table().problem() == null ? "info" : "warn"}">
        <strong>Iceberg table <span class="mono">${model.table().name()}</span>:</strong> ${model.table().lag()}.
        @if(model.table().problem() != null)<br>Delayed: ${model.table().problem()}@endif
        @if(model.table().gap() != null)<br>Gap: ${model.table().gap()}.@endif
        @if(model.table().errors() != null)<br>Error rows: ${model.table().errors()}.@endif
        @if(model.table().upkeepProblem() != null)<br>Upkeep delayed: ${model.table().upkeepProblem()}@endif
      </p>
    @endif
    @if(model.isTiered() || model.rules().isProtected())
      <p class="row muted">
        @if(model.isTiered())<span><span class="badge info">tiered</span> Its history is in the object store. Records that are also on disk count once in the total.</span>@endif
        @if(model.rules().isProtected())<span><span class="badge">protected</span> The brokers refuse to delete or trim it.</span>@endif
      </p>
    @endif
    <dl class="stats">
      <div><dt>Partitions</dt><dd>${Formats.number(topic.partitions().size())}</dd></div>
      <div><dt>Replicas</dt><dd>${topic.replicationFactor()}</dd></div>
      <div><dt>${model.isTiered() ? "Total size" : "Size of one copy"}</dt><dd>${Formats.bytes(topic.totalBytes())}</dd></div>
      @if(model.isTiered())
        <div><dt>Local</dt><dd>${Formats.bytes(topic.bytes())}</dd></div>
        <div><dt>Tiered</dt><dd>${Formats.bytes(topic.remoteBytes())}</dd></div>
      @endif
      <div><dt>Retention</dt><dd>${model.rules().retention()}</dd></div>
      @if(model.offsets() != null)<div><dt>Offsets in use</dt><dd>${Formats.number(model.offsets())}</dd></div>@endif
    </dl>
    <section class="card">
      <header><h2>Who uses it</h2>@if(!model.usage().isMissing())<span class="muted">${model.usage().get().verdict()}</span>@endif</header>
      @template.ui.missing(what = "the writers and readers", part = model.usage())
      @if(!model.usage().isMissing())
        !{UsagePicture usage = model.usage().get();}
        @if(!usage.isEmpty())
          <div class="usage">
            @template.topics.usage(picture = usage, writers = true)
            <div class="hub" aria-hidden="true">${topic.name()}</div>
            @template.topics.usage(picture = usage, writers = false)
          </div>
        @endif
        @for(UsagePicture.Box box : usage.troubled())
          <p class="notice warn"><strong><bdi>${box.name()}</bdi>:</strong> ${box.problem()}.</p>
        @endfor
        <p class="body muted">${usage.coverage()} For skew and hot keys, run <code>flotilla topic explain ${topic.name()}</code>.</p>
      @endif
    </section>
    <section class="card">
      <header><h2>Partitions</h2>@if(linked)<span class="muted">Open one to see its Raft group.</span>@endif</header>
      <div class="table"><table class="cards">
        <thead><tr>
          <th>Partition</th><th>State</th><th>Leader</th><th>Replicas</th>
          <th class="num">First offset</th><th class="num">Next offset</th><th class="num">Size</th>
        </tr></thead>
        <tbody>
        @for(TopicDetails.Partition partition : model.partitions().items())
          !{Replication state = Replication.of(partition);}
          <tr>
            <td>@if(linked)<a href="${Links.partition(topic.name(), partition.number())}">Partition ${partition.number()}</a>@else Partition ${partition.number()}@endif</td>
            <td data-label="State"><span class="badge ${state.tone()}">${state.label()}</span></td>
            <td data-label="Leader">${Formats.number(partition.leader())}</td>
            <td data-label="Replicas" class="words">
              @for(int broker : partition.replicas())
                @if(!model.up().contains(broker))<span class="badge bad">broker ${broker} is down</span>
                @elseif(partition.leader() == null || partition.inSync().contains(broker))<span class="badge">${broker}</span>
                @else<span class="badge warn">broker ${broker} is behind</span>@endif
              @endfor
            </td>
            <td data-label="First offset" class="num">${Formats.number(partition.start())}</td>
            <td data-label="Next offset" class="num">${Formats.number(partition.end())}</td>
            <td data-label="Size" class="num">@template.topics.size(total = partition.totalBytes(), local = partition.bytes(), tiered = partition.remoteBytes())</td>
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
    @if(!model.usage().isMissing() && !model.usage().get().groupless().isEmpty())
      @template.topics.groupless(readers = model.usage().get().groupless())
    @endif
  </div>
`)
