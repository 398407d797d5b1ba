@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.access.QuotaPages.Row
@import io.flotilla.console.web.*
@param Visit visit
@param Part<Paging<Row>> model
@template.access.frame(visit = visit, title = "Quotas", content = @`
  @template.ui.missing(what = "the quotas", part = model)
  @if(!model.isMissing())
    @if(!visit.may().onCluster(Operation.DESCRIBE_CONFIGS))<p class="muted">Without the right to list all quotas, you see those that can limit you.</p>@endif
    <section class="card">
      @if(model.get().total() > 0)
        <div class="table"><table>
          <thead><tr><th>Applies to</th><th>Quota</th><th class="num">Limit</th><th><span class="hidden-label">Actions</span></th></tr></thead>
          <tbody>
          @for(Row row : model.get().items())
            <tr>
              <td class="wrap">${row.quota().whom()}</td>
              <td class="wrap" title="${row.quota().key()}">${row.quota().key().replace('_', ' ')}</td>
              <td class="num">${row.limit()}</td>
              <td class="num">@if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER_CONFIGS))<a href="/quotas/delete${row.quota().query()}">Delete</a>@endif</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = model.get())
      @else
        @template.ui.empty(title = "No quotas", content = @`Clients run as fast as they can. A quota slows down those that exceed it.`)
      @endif
    </section>
    @if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER_CONFIGS))
      <section class="card narrow">
        <header><h2>Set a quota</h2><span class="muted">Each broker enforces it on its own.</span></header>
        @template.ui.form(visit = visit, action = "/quotas", submit = "Set quota", content = @`
          <div class="fields">
            <label>User <input name="user" autocomplete="off" autocapitalize="off"></label>
            <label>Client id <input name="client-id" autocomplete="off" autocapitalize="off"></label>
            <label>Or an IP address <input name="ip" autocomplete="off"></label>
          </div>
          <div class="fields">
            <label class="check"><input type="checkbox" name="default" value="user"> Default for users</label>
            <label class="check"><input type="checkbox" name="default" value="client-id"> Default for client ids</label>
            <label class="check"><input type="checkbox" name="default" value="ip"> Default for addresses</label>
          </div>
          <div class="fields">
            <label>Quota <select name="key">
              <option value="producer_byte_rate">Bytes produced per second</option>
              <option value="consumer_byte_rate">Bytes fetched per second</option>
              <option value="request_percentage">Percent of one thread's time</option>
              <option value="controller_mutation_rate">Partitions changed per second</option>
              <option value="connection_creation_rate">Connections per second (IP only)</option>
            </select></label>
            <label>Limit <input name="limit" type="number" min="0" step="any" required></label>
          </div>
        `)
      </section>
    @endif
  @endif
`)
