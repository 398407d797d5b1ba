<%-- The heading and tabs of the pages about all brokers. --%>
@import gg.jte.Content
@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.web.*
@param Visit visit
@param String title
@param Content content
@template.layout(visit = visit, title = title, section = "Brokers", content = @`
  <div class="heading"><h1>Brokers</h1></div>
  <nav class="tabs" aria-label="Brokers and moves">
    @template.ui.tab(visit = visit, href = "/brokers", label = "Brokers")
    @template.ui.tab(visit = visit, href = "/moves", label = "Moves")
    @if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER))@template.ui.tab(visit = visit, href = "/rebalance", label = "Rebalance")@endif
  </nav>
  ${content}
`)
