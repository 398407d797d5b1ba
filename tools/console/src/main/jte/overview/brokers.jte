@import io.flotilla.console.overview.ClusterSummary
@import io.flotilla.console.web.*
@param ClusterSummary cluster
<section class="card">
  <header><h2>Brokers</h2></header>
  <div class="table"><table class="cards">
    <thead><tr>
      <th>Broker</th><th>State</th><th>Address</th><th>Rack</th>
      <th class="num">Leaders</th><th class="num">Replicas</th><th class="num">Data</th><th>Disk</th>
    </tr></thead>
    <tbody>
    @for(ClusterSummary.BrokerRow broker : cluster.brokers())
      <tr>
        <td><a href="${Links.broker(broker.id())}">Broker ${broker.id()}</a></td>
        <td data-label="State" class="words">
          <span class="badge ${broker.tone()}">${broker.state()}</span>
          @if(broker.storeProblem() != null)<span class="badge warn">no object store</span>@endif
          @if(broker.leadsMetadata())<a class="badge" href="${Links.partition("__cluster_metadata", 0)}">metadata leader</a>@endif
        </td>
        <td data-label="Address" class="mono wrap">${broker.address().toString()}</td>
        <td data-label="Rack">${broker.rack().isEmpty() ? "–" : broker.rack()}</td>
        <td data-label="Leaders" class="num">${Formats.number(broker.leaders())}</td>
        <td data-label="Replicas" class="num">${Formats.number(broker.replicas())}</td>
        <td data-label="Data" class="num">${Formats.bytes(broker.dataBytes())}</td>
        <td data-label="Disk" class="whole">
          @if(broker.totalBytes() > 0)
            <progress class="${broker.diskTone()}" aria-label="Used disk space" max="${broker.totalBytes()}" value="${broker.totalBytes() - broker.freeBytes()}"></progress>
            <span class="muted">${Formats.bytes(broker.freeBytes())} free</span>
          @else
            –
          @endif
        </td>
      </tr>
    @endfor
    </tbody>
  </table></div>
</section>
