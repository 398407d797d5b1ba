@import io.flotilla.client.clients.Client
@import io.flotilla.client.topics.ConsumerRack
@import io.flotilla.console.clients.ClientPages
@import io.flotilla.console.web.*
@param Visit visit
@param ClientPages.Details model
!{String title = ClientPages.title(visit.text("id"));}
@template.layout(visit = visit, title = title, section = "Clients", content = @`
  <p class="crumbs"><a href="/clients">Clients</a></p>
  <div class="heading"><h1 class="wrap">${title}</h1><span class="muted wrap">${visit.text("user")} at ${visit.text("address")}</span></div>
  <form class="toolbar" role="search" action="/client" hidden="${model.metrics().items().isEmpty()}">
    <input type="hidden" name="user" value="${visit.text("user")}">
    <input type="hidden" name="id" value="${visit.text("id")}">
    <input type="hidden" name="address" value="${visit.text("address")}">
    <input type="search" name="q" value="${visit.text("q")}" placeholder="Search the metrics" aria-label="Search the metrics">
  </form>
  <div class="stack" id="client" data-live="5000">
    @if(model.metrics().truncated())<p class="notice info">The client has more series than this page can show. Find all of them at /metrics.</p>@endif
    @for(ConsumerRack rack : model.racks())
      @if(rack.problem().isPresent())<p class="notice warn wrap">This client ${rack.problem().get()}.</p>@endif
    @endfor
    <section class="card">
      <header><h2>Connections</h2></header>
      @if(model.connections().isEmpty())
        @template.ui.empty(title = "Not connected", content = @`No broker that answered has a connection from this client now.`)
      @else
        <div class="table"><table class="cards">
          <thead><tr>
            <th>Broker</th><th>Software</th>@if(!model.racks().isEmpty())<th>Client's rack</th>@endif<th class="num">Requests</th><th class="num">Connections</th><th class="num">Sends</th><th class="num">Receives</th>
          </tr></thead>
          <tbody>
          @for(Client client : model.connections())
            <tr>
              <td><a href="${Links.broker(client.brokers().get(0))}">Broker ${client.brokers().get(0)}</a></td>
              <td data-label="Software" class="wrap">${ClientPages.software(client.names())}</td>
              @if(!model.racks().isEmpty())<td data-label="Client's rack" class="wrap">${ClientPages.racks(client)}</td>@endif
              <td data-label="Requests" class="num">${Formats.number(client.requests())}<small>last ${ClientPages.duration(client.idleMs())} ago</small></td>
              @template.clients.traffic(client = client)
            </tr>
          @endfor
          </tbody>
        </table></div>
      @endif
    </section>
    <section class="card">
      <header><h2>Pushed metrics</h2></header>
      @if(model.series().total() > 0)
        <div class="table"><table>
          <thead><tr><th>Series</th><th class="num">Value</th><th class="wide-only">Instance</th><th class="wide-only">Pushed</th></tr></thead>
          <tbody>
          @for(ClientPages.Row row : model.series().items())
            <tr>
              <td class="wrap"><span class="mono">${row.series().name()}</span><small>${row.series().labels()}</small></td>
              <td class="num">${ClientPages.value(row.series().value())}</td>
              <td class="wide-only mono">${row.source().instance().id()}</td>
              <td class="wide-only">${ClientPages.duration(row.source().instance().ageMs())} ago, to broker ${row.source().broker()}</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = model.series())
      @elseif(!model.metrics().items().isEmpty())
        @template.ui.empty(title = "No metric matches", content = @`Try a shorter search.`)
      @else
        @template.ui.empty(title = "No metrics", content = @`
          Java clients from 3.7 and librdkafka from 2.5 push their metrics when a subscription asks for them.
          Create one with <code>flotilla client subscription create</code>.
        `)
      @endif
    </section>
  </div>
`)
