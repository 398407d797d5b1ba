<%-- The heading and tabs of every page about one group. --%>
@import io.flotilla.broker.security.acl.Operation
@import gg.jte.Content
@import io.flotilla.client.groups.Group
@import io.flotilla.client.groups.GroupType
@import io.flotilla.console.groups.PauseForm
@import io.flotilla.console.groups.SeekForm
@import io.flotilla.console.web.*
@param Visit visit
@param Group group
@param Content content
!{String query = "?id=" + Links.encode(group.id()); String pause = PauseForm.status(visit, group).orElse("");}
@template.layout(visit = visit, title = group.id(), section = "Groups", head = @`<link rel="stylesheet" href="/assets/groups.css">`, content = @`
  <p class="crumbs"><a href="/groups">Groups</a></p>
  <div class="heading" id="heading" data-live="${visit.path().matches("/group(/members)?") ? "3000" : null}">
    <h1>${group.id()}</h1>
    @template.groups.state(state = group.state())
    <span class="muted">${group.type().toString()} group@if(!group.readsPartitions()), protocol ${group.protocol()}@endif</span>
    @if(!pause.isEmpty())<strong role="status">${pause}</strong>@endif
  </div>
  <nav class="tabs" aria-label="This group">
    @template.ui.tab(visit = visit, href = "/group" + query, label = "Offsets")
    @template.ui.tab(visit = visit, href = "/group/members" + query, label = "Members")
    @if(group.type() == GroupType.STREAMS)@template.ui.tab(visit = visit, href = "/group/topology" + query, label = "Topology")@endif
    @if(group.type() == GroupType.SHARE)@template.ui.tab(visit = visit, href = "/group/dead-letters" + query, label = "Dead letters")@endif
    @if(!visit.readOnly())
      @if(SeekForm.isOffered(visit, group))@template.ui.tab(visit = visit, href = "/group/seek" + query, label = "Seek")@endif
      @if(group.readsPartitions() && group.type() != GroupType.STREAMS && visit.may().onGroup(Operation.ALTER_CONFIGS, group.id()))
        @template.ui.tab(visit = visit, href = "/group/pause" + query, label = pause.isEmpty() ? "Pause" : "Resume")
      @endif
      @if(visit.may().onGroup(Operation.DELETE, group.id()))@template.ui.tab(visit = visit, href = "/group/delete" + query, label = "Delete")@endif
    @endif
  </nav>
  ${content}
`)
