@import io.flotilla.client.health.Finding
@import io.flotilla.console.overview.ClusterSummary
@import io.flotilla.console.web.*
@param ClusterSummary cluster
<div class="verdict ${cluster.tone()}">
  <span class="sign" aria-hidden="true">${cluster.tone().equals("ok") ? "✓" : "!"}</span>
  <div>
    <h1>${cluster.headline()}</h1>
    <p class="muted">${Formats.count(cluster.brokers().size(), "broker")} · ${Formats.count(cluster.partitions(), "partition")} · cluster <span class="mono">${cluster.clusterId()}</span></p>
  </div>
</div>
@if(!cluster.health().findings().isEmpty())
  <section class="card">
    <header><h2>${cluster.tone().equals("ok") ? "In progress" : "Needs attention"}</h2></header>
    @for(Finding finding : cluster.health().findings())
      !{var partitions = ClusterSummary.explainedBy(finding); int shown = Math.min(partitions.size(), 4);}
      <div class="finding">
        <span class="badge ${ClusterSummary.tone(finding)}">${finding.severity().name().toLowerCase(java.util.Locale.ROOT)}</span>
        <div>
          <h3>${finding.message()}</h3>
          @if(!finding.advice().isEmpty() && !finding.advice().contains("partition explain"))
            <p class="muted">@template.ui.prose(text = finding.advice())</p>
          @endif
          @if(finding.kind() == Finding.Kind.JOBS_FAILED)<p><a href="/dead-letters">See the dead letters</a></p>@endif
          @if(shown > 0)
            <p class="row muted">Explain
              @for(String name : partitions.subList(0, shown))<a href="${Links.partition(name)}">${name}</a>@endfor
              @if(partitions.size() > shown)<a href="/topics?sort=-state&internal=on">and ${Formats.number(partitions.size() - shown)} more</a>@endif
            </p>
          @endif
        </div>
      </div>
    @endfor
  </section>
@endif
