@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.access.Acl
@import io.flotilla.console.access.AclPages
@import io.flotilla.console.web.*
@param Visit visit
@param Part<AclPages.Model> model
@template.access.frame(visit = visit, title = "ACLs", content = @`
  @template.ui.missing(what = "the ACLs", part = model)
  @if(!model.isMissing())
    <form class="row" method="get" action="/acls" role="search">
      <input type="search" name="q" value="${visit.text("q")}" size="26" placeholder="Search users and resources" aria-label="Search users and resources">
      <button>Search</button>
    </form>
    @if(!visit.text("user").isEmpty())
      <p>The ACLs of user <strong><bdi>${visit.text("user")}</bdi></strong>, and those for all users. <a href="/acls">Show all ACLs</a></p>
    @endif
    <section class="card">
      @if(model.get().acls().total() > 0)
        <div class="table"><table>
          <thead><tr><th>User or group</th><th>Operation</th><th>Resource</th><th class="wide-only">Host</th><th><span class="hidden-label">Actions</span></th></tr></thead>
          <tbody>
          @for(Acl acl : model.get().acls().items())
            <tr>
              <td class="wrap">${acl.user().equals("*") ? "* (all)" : acl.user()}</td>
              <td><span class="badge ${acl.deny() ? "bad" : "ok"}">${acl.deny() ? "Deny" : "Allow"}</span> ${Acl.words(acl.operation())}</td>
              <td class="wrap"><span class="muted">${Acl.words(acl.type())}${acl.prefixed() ? " prefix" : ""}</span> <bdi>${acl.name()}</bdi>
                @if(!model.get().warnings().get(acl).isEmpty())<div><span class="badge warn">Warning</span> ${model.get().warnings().get(acl)}</div>@endif</td>
              <td class="wide-only">${acl.host().equals("*") ? "Any" : acl.host()}</td>
              <td class="num">@if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER))<a href="/acls/delete${acl.query()}">Delete</a>@endif</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = model.get().acls())
      @elseif(!visit.text("q").isBlank() || !visit.text("user").isEmpty())
        @template.ui.empty(title = "No ACL matches", content = @`Change the search, or <a href="/acls">show all ACLs</a>.`)
      @else
        @template.ui.empty(title = "No ACLs", content = @`A producer needs Write on its topic. A consumer needs Read on its topic and on its group.`)
      @endif
    </section>
    @if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER))
      <section class="card narrow">
        <header><h2>Create ACLs</h2></header>
        @template.ui.form(visit = visit, action = "/acls", submit = "Create ACLs", content = @`
          <div class="fields">
            <label>Permission <select name="permission"><option value="allow">Allow</option><option value="deny">Deny</option></select></label>
            <label>User, or Group:NAME <input name="principal" placeholder="* for everyone" autocomplete="off" autocapitalize="off" required></label>
            <label>From the IP address or range <input name="host" placeholder="Any" autocomplete="off"></label>
          </div>
          <div class="fields">
            <label>Resource <select name="type">@for(var type : Acl.TYPES)<option value="${type.name()}">${Acl.words(type)}</option>@endfor</select></label>
            <label>Whose name <select name="pattern"><option value="literal">Is</option><option value="prefixed">Starts with</option></select></label>
            <label>Name <input name="name" placeholder="* for all" autocomplete="off" autocapitalize="off"></label>
          </div>
          <div class="row" role="group" aria-label="Operations">
            @for(var operation : Acl.operations())
              <label class="check"><input type="checkbox" name="operation" value="${operation.name()}"> ${Acl.words(operation)}</label>
            @endfor
          </div>
          <p class="muted">A producer needs Write on its topic. A consumer needs Read on its topic and on its group.</p>
        `)
      </section>
    @endif
  @endif
`)
