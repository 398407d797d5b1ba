<%-- The heading and tabs of every page about one broker. --%>
@import gg.jte.Content
@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.web.*
@param Visit visit
@param int broker
@param Content content
@template.layout(visit = visit, title = "Broker " + broker, section = "Brokers", content = @`
  <p class="crumbs"><a href="/brokers">Brokers</a></p>
  <div class="heading"><h1>Broker ${broker}</h1></div>
  <nav class="tabs" aria-label="This broker">
    @template.ui.tab(visit = visit, href = Links.broker(broker), label = "State")
    @if(visit.may().onCluster(Operation.DESCRIBE_CONFIGS))
      @template.ui.tab(visit = visit, href = Links.broker(broker) + "/settings", label = "Settings")
      @template.ui.tab(visit = visit, href = Links.broker(broker) + "/loggers", label = "Log levels")
    @endif
  </nav>
  ${content}
`)
