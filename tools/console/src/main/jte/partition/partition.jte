@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.client.explain.Explanation
@import io.flotilla.console.partition.*
@import io.flotilla.console.web.*
@param Visit visit
@param PartitionPage.Model model
!{Explanation explanation = model.explanation(); Explanation.Offsets offsets = explanation.offsets();}
@template.layout(visit = visit, title = explanation.partition(), section = "Topics", head = @`<link rel="stylesheet" href="/assets/partition.css">`, content = @`
  <p class="crumbs">
    @if(model.isMetadata())<a href="/">Overview</a>@else<a href="/topics">Topics</a> / <a href="${Links.topic(model.topic())}">${model.topic()}</a>@endif
  </p>
  <div id="partition" data-live="1000">
    <div class="heading">
      <h1>${model.isMetadata() ? "Cluster metadata" : "Partition " + model.partition()}</h1>
      <span class="badge ${model.tone()}">${model.verdict()}</span>
      @if(model.storeAbsent())<span class="badge warn">object store unavailable</span>@endif
      @if(!model.isMetadata() && !visit.readOnly() && visit.may().onCluster(Operation.ALTER))
        <a class="button push" href="${Links.partition(model.topic(), model.partition())}/move">Move replicas</a>
      @endif
    </div>
    <div class="stack">
      <dl class="stats">
        <div><dt>Leader</dt><dd>${explanation.leader() < 0 ? "None" : "Broker " + explanation.leader()}</dd></div>
        <div><dt>Term</dt><dd>${Formats.known(explanation.term())}</dd></div>
        @if(offsets != null)
          <div><dt>First offset</dt><dd>${Formats.known(offsets.logStart())}</dd></div>
          <div><dt>Last stable offset</dt><dd>${Formats.known(offsets.lastStable())}</dd></div>
          <div><dt>High watermark</dt><dd>${Formats.known(offsets.highWatermark())}</dd></div>
        @endif
      </dl>
      <section class="card">
        <header>
          <h2>Raft group</h2>
          <span class="row muted push legend"><span class="committed">committed</span><span class="synced">synced to disk</span><span class="written">written</span></span>
        </header>
        <div class="raft">
          @template.partition.ring(picture = model.picture())
          @template.partition.logs(picture = model.picture())
        </div>
      </section>
      <section class="card">
        <header><h2>Explanation</h2></header>
        <div class="body stack">
          <p>${explanation.headline()}</p>
          @for(Explanation.Finding finding : explanation.findings())
            <p class="notice">
              @template.ui.prose(text = finding.text())
              @if(finding.advice() != null)<br><strong>What helps:</strong> @template.ui.prose(text = finding.advice() + ".")@endif
            </p>
          @endfor
        </div>
      </section>
    </div>
  </div>
`)
