<%-- Says why a group cannot be changed now. --%>
@import io.flotilla.client.groups.Group
@import io.flotilla.console.web.*
@param Group group
<p class="notice warn"><strong>The group has ${Formats.count(group.members().size(), "member")}.</strong>
  Stop <a href="/group/members?id=${Links.encode(group.id())}">its clients</a> first, then reload this page.</p>
