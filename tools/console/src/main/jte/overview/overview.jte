@import io.flotilla.console.overview.*
@import io.flotilla.console.web.*
@param Visit visit
@param OverviewPage.Model model
@template.layout(visit = visit, title = "Overview", section = "Overview", head = @`
  <link rel="stylesheet" href="/assets/uPlot.min.css">
  <link rel="stylesheet" href="/assets/overview.css">
  <script defer src="/assets/uPlot.iife.min.js"></script>
  <script type="module" src="/assets/overview.js"></script>
`, content = @`
  <div class="stack">
    <div class="stack" id="health" data-live="2000">
      @if(model.cluster().isMissing())
        <h1>Overview</h1>
        @template.ui.missing(what = "the cluster's state", part = model.cluster())
      @else
        @template.overview.health(cluster = model.cluster().get())
      @endif
      @if(!model.groups().isEmpty())
        <section class="card">
          <header><h2>Groups to check</h2><a href="/groups">All groups</a></header>
          @for(var verdict : model.groups().stream().limit(5).toList())
            <div class="finding"><span class="badge ${verdict.tone()}">group</span><a class="wrap" href="${Links.group(verdict.group().id())}">${verdict.explanation().verdict()}</a></div>
          @endfor
        </section>
      @endif
      @template.ui.missing(what = "the traffic", part = model.traffic())
    </div>
    <div class="columns" id="traffic" data-live="2000" data-keep data-points="${model.traffic().orElse("[]")}">
      <section class="card"><header><h2>Throughput</h2></header><div class="chart" id="bytes"></div></section>
      <section class="card"><header><h2>Records</h2></header><div class="chart" id="records"></div></section>
      <section class="card"><header><h2>Commit latency</h2><span class="muted">until a majority has synced</span></header><div class="chart" id="latency"></div></section>
    </div>
    <div class="stack" id="brokers" data-live="2000">
      @if(!model.cluster().isMissing())
        @template.overview.brokers(cluster = model.cluster().get())
        @template.overview.moves(cluster = model.cluster().get())
      @endif
    </div>
  </div>
`)
