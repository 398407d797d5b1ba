<%-- The heading and tabs of every page about one topic. --%>
@import io.flotilla.broker.security.acl.Operation
@import gg.jte.Content
@import io.flotilla.console.web.*
@param Visit visit
@param String topic
@param Content head = null
@param Content content
@template.layout(visit = visit, title = topic, section = "Topics", head = head, content = @`
  <p class="crumbs"><a href="/topics">Topics</a></p>
  <div class="heading"><h1>${topic}</h1></div>
  <nav class="tabs" aria-label="This topic">
    @template.ui.tab(visit = visit, href = Links.topic(topic), label = "Partitions")
    @if(visit.may().onTopic(Operation.READ, topic))@template.ui.tab(visit = visit, href = Links.topic(topic) + "/records", label = "Records", nested = true)
    @elseif(!visit.readOnly() && visit.may().onTopic(Operation.WRITE, topic))@template.ui.tab(visit = visit, href = Links.topic(topic) + "/records/new", label = "Produce")@endif
    @if(visit.may().onTopic(Operation.DESCRIBE_CONFIGS, topic))@template.ui.tab(visit = visit, href = Links.topic(topic) + "/settings", label = "Settings")@endif
    @if(!visit.readOnly() && (visit.may().onTopic(Operation.ALTER, topic) || visit.may().onTopic(Operation.DELETE, topic)))@template.ui.tab(visit = visit, href = Links.topic(topic) + "/manage", label = "Manage")@endif
  </nav>
  ${content}
`)
