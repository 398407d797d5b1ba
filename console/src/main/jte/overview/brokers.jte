@import io.flotilla.console.overview.ClusterSummary
@import io.flotilla.console.web.*
@param ClusterSummary cluster
<section class="card">
  <header><h2>Brokers</h2></header>
  <div class="table"><table>
    <thead><tr>
      <th>Broker</th><th>State</th><th class="wide-only">Address</th><th>Rack</th>
      <th class="num">Leaders</th><th class="num">Replicas</th><th class="num">Data</th><th>Disk</th>
    </tr></thead>
    <tbody>
    @for(ClusterSummary.BrokerRow broker : cluster.brokers())
      <tr>
        <td><strong>${broker.id()}</strong></td>
        <td>
          <span class="badge ${broker.tone()}">${broker.state()}</span>
          @if(broker.leadsMetadata())<a class="badge" href="${Links.partition("__cluster_metadata", 0)}">metadata leader</a>@endif
        </td>
        <td class="wide-only mono">${broker.address().toString()}</td>
        <td>${broker.rack().isEmpty() ? "–" : broker.rack()}</td>
        <td class="num">${Formats.number(broker.leaders())}</td>
        <td class="num">${Formats.number(broker.replicas())}</td>
        <td class="num">${Formats.bytes(broker.dataBytes())}</td>
        <td>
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
