<%-- Says what the brokers' answers lack. --%>
@import io.flotilla.client.clients.ConnectedClients.Found
@param Found<?> found
@param String truncation
@if(!found.gaps().isEmpty())
  <p class="notice warn"><strong>This page is incomplete.</strong> ${String.join(" ", found.gaps())}</p>
@endif
@if(found.truncated())<p class="notice info">${truncation}</p>@endif
