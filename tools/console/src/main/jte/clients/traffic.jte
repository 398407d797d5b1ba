<%-- The cells of a client's connections and traffic. --%>
@import io.flotilla.client.clients.Client
@import io.flotilla.console.clients.ClientPages
@import io.flotilla.console.web.*
@param Client client
<td data-label="Connections" class="num">${Formats.number(client.connections())}<small>for ${ClientPages.duration(client.ageMs())}</small></td>
<td data-label="Sends" class="num">${ClientPages.rate(client.sentBytesPerSecond())}<small>${Formats.bytes(client.sentBytes())} in all</small></td>
<td data-label="Receives" class="num">${ClientPages.rate(client.receivedBytesPerSecond())}<small>${Formats.bytes(client.receivedBytes())} in all</small></td>
