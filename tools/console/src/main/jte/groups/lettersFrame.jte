<%-- The frame of a page about dead letters, which outlive their group. --%>
@import gg.jte.Content
@import io.flotilla.client.groups.Group
@import io.flotilla.console.web.*
@param Visit visit
@param String id
@param Group group
@param Content content
@if(group != null)
  @template.groups.frame(visit = visit, group = group, content = content)
@else
  @template.layout(visit = visit, title = id, section = "Groups", head = @`<link rel="stylesheet" href="/assets/groups.css">`, content = @`
    <p class="crumbs"><a href="/groups">Groups</a> / <a href="/dead-letters">Dead letters</a></p>
    <div class="heading"><h1>${id}</h1><span class="badge">Deleted</span><span class="muted">Its dead letters stay until you redrive or discard them.</span></div>
    ${content}
  `)
@endif
