<%-- A client's racks, each marked if it has a problem. --%>
@import io.flotilla.client.clients.Client
@import io.flotilla.client.topics.ConsumerRack
@param Client client
<td data-label="Rack" class="wrap">
  @for(ConsumerRack rack : client.racks())
    <div>
      <bdi>${rack.name()}</bdi>
      @if(rack.isUnknown())<span class="badge warn">unknown rack</span>@elseif(rack.isCrossing())<span class="badge warn">crosses racks</span>@endif
    </div>
  @else
    –
  @endfor
</td>
