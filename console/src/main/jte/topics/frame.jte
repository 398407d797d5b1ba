<%-- The heading and tabs of every page about one topic. --%>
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
    @template.ui.tab(visit = visit, href = Links.topic(topic) + "/records", label = "Records", nested = true)
    @template.ui.tab(visit = visit, href = Links.topic(topic) + "/settings", label = "Settings")
    @if(!visit.readOnly())@template.ui.tab(visit = visit, href = Links.topic(topic) + "/manage", label = "Manage")@endif
  </nav>
  ${content}
`)
