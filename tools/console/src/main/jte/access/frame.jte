<%-- The heading and tabs of the pages about users, ACLs and quotas. --%>
@import io.flotilla.broker.security.acl.Operation
@import gg.jte.Content
@import io.flotilla.console.web.Visit
@param Visit visit
@param String title
@param Content content
@template.layout(visit = visit, title = title, section = "Access", content = @`
  <div class="heading"><h1>Access</h1></div>
  <nav class="tabs" aria-label="Access">
    @if(visit.may().onCluster(Operation.DESCRIBE))
      @template.ui.tab(visit = visit, href = "/users", label = "Users", nested = true)
      @template.ui.tab(visit = visit, href = "/acls", label = "ACLs", nested = true)
    @endif
    @template.ui.tab(visit = visit, href = "/quotas", label = "Quotas", nested = true)
  </nav>
  <div class="stack">${content}</div>
`)
