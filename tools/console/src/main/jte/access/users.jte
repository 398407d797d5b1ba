@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.access.UserPages.Row
@import io.flotilla.console.web.*
@param Visit visit
@param Part<Paging<Row>> model
@template.access.frame(visit = visit, title = "Users", content = @`
  @template.ui.missing(what = "the users", part = model)
  @if(!model.isMissing())
    <section class="card">
      @if(model.get().total() > 0)
        <div class="table"><table>
          <thead><tr><th>User</th><th class="wide-only">Mechanisms</th><th><span class="hidden-label">Actions</span></th></tr></thead>
          <tbody>
          @for(Row user : model.get().items())
            <tr>
              <td class="wrap"><bdi>${user.name()}</bdi> @if(user.name().equals(visit.user()))<span class="badge">You</span>@endif</td>
              <td class="wide-only muted">${user.mechanisms()}</td>
              <td class="num">
                <a href="/acls?user=${Links.encode(user.name())}">ACLs</a>
                @if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER)) · <a href="/users/delete?name=${Links.encode(user.name())}">Delete</a>@endif
              </td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = model.get())
      @else
        @template.ui.empty(title = "No users", content = @`
          Users log in with SCRAM on a SASL listener. <code>flotilla cluster start --secure</code> starts a cluster that has one.
        `)
      @endif
    </section>
    @if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER))
      <section class="card narrow">
        <header><h2>Create a user</h2><span class="muted">ACLs then give it rights.</span></header>
        @template.ui.form(visit = visit, action = "/users", submit = "Create user", content = @`
          <div class="fields">
            <label>Name <input name="name" autocomplete="off" autocapitalize="off" required></label>
            <label>Password <input name="password" type="password" autocomplete="new-password" required></label>
          </div>
          <label class="check"><input type="checkbox" name="replace" value="1"> Change the password if the user exists</label>
          <div class="fields">
            <label>Its open connections <select name="connections"><option value="">Ask if there are some</option><option value="close">Close them: the password has leaked</option><option value="keep">Keep them: a rotation</option></select></label>
          </div>
        `)
      </section>
    @endif
  @endif
`)
