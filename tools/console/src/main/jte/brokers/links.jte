@import io.flotilla.console.overview.ClusterSummary
@param ClusterSummary cluster
<section class="card">
  <header><h2>Links between brokers</h2></header>
  <div class="table"><table class="cards">
    <thead><tr>
      <th>From</th>
      @for(ClusterSummary.BrokerRow to : cluster.brokers())<th>To ${to.id()}</th>@endfor
    </tr></thead>
    <tbody>
    @for(ClusterSummary.BrokerRow from : cluster.brokers())
      <tr>
        <td>Broker ${from.id()}</td>
        @for(ClusterSummary.BrokerRow to : cluster.brokers())
          !{ClusterSummary.LinkCell link = cluster.link(from.id(), to.id());}
          <td data-label="To ${to.id()}">@if(from.id() == to.id())–@else<span class="badge ${link.tone()}">${link.text()}</span>@endif</td>
        @endfor
      </tr>
    @endfor
    </tbody>
  </table></div>
</section>
