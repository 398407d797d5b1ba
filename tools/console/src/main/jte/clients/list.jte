@import io.flotilla.client.clients.Client
@import io.flotilla.console.clients.ClientPages
@import io.flotilla.console.web.*
@param Visit visit
@param ClientPages.Listing model
@template.layout(visit = visit, title = "Clients", section = "Clients", content = @`
  <div class="heading"><h1>Clients</h1></div>
  <form class="toolbar" role="search" action="/clients">
    <input type="search" name="q" value="${visit.text("q")}" placeholder="Id, user, address or software" aria-label="Search by id, user, address or software">
    <input type="hidden" name="sort" value="${visit.text("sort")}">
  </form>
  <div class="stack" id="clients" data-live="5000">
    @if(model.found().truncated())<p class="notice info">Only the busiest clients of each broker are listed, so a client's sums may lack a broker. Search to narrow the list.</p>@endif
    @if(model.withRackProblems() > 0)
      <p class="notice warn">${Formats.count(model.withRackProblems(), "client")} cannot read within the rack in <code>client.rack</code>. <a href="/clients?sort=rack">Sort by rack</a>, and open a marked client to see what helps.</p>
    @endif
    <section class="card">
      @if(model.page().total() > 0)
        <div class="table"><table class="cards">
          <thead><tr>
            @template.ui.sort(visit = visit, key = "id", label = "Client id")
            @template.ui.sort(visit = visit, key = "user", label = "User")
            @template.ui.sort(visit = visit, key = "address", label = "Address")
            @template.ui.sort(visit = visit, key = "software", label = "Software")
            @if(model.hasRacks())@template.ui.sort(visit = visit, key = "rack", label = "Rack")@endif
            @template.ui.sort(visit = visit, key = "connections", label = "Connections", number = true)
            @template.ui.sort(visit = visit, key = "sent", label = "Sends", number = true)
            @template.ui.sort(visit = visit, key = "received", label = "Receives", number = true)
          </tr></thead>
          <tbody>
          @for(Client client : model.page().items())
            <tr>
              <td class="wrap">
                <a href="${ClientPages.link(client.names())}">${ClientPages.title(client.names().clientId())}</a>
                @if(client.pushesMetrics())<span class="badge info">metrics</span>@endif
              </td>
              <td data-label="User" class="wrap">${client.names().user()}</td>
              <td data-label="Address" class="wrap">${client.names().address()}</td>
              <td data-label="Software" class="wrap">${ClientPages.software(client.names())}</td>
              @if(model.hasRacks())@template.clients.racks(client = client)@endif
              @template.clients.traffic(client = client)
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = model.page())
      @else
        @template.ui.empty(title = "No client matches", content = @`Try a shorter search, or <a href="/clients">show all clients</a>.`)
      @endif
    </section>
  </div>
`)
