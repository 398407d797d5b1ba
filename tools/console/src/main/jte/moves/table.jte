@import io.flotilla.console.web.*
@import io.flotilla.wire.message.DescribeBalanceResponse
@import java.util.List
@param List<DescribeBalanceResponse.Move> moves
@param boolean mayCancel
<div class="table"><table class="cards">
  <thead><tr><th>Partition</th><th>From broker</th><th>To broker</th><th>Progress</th>@if(mayCancel)<th><span class="hidden-label">Actions</span></th>@endif</tr></thead>
  <tbody>
  @for(var move : moves)
    <tr>
      <td class="wrap">@template.moves.name(topic = move.topic(), partition = move.partition())</td>
      <td data-label="From broker">${Formats.list(move.removing())}</td>
      <td data-label="To broker">${Formats.list(move.adding())}</td>
      <td data-label="Progress" class="whole">
        <progress aria-label="Copied" max="${Math.max(1, move.bytesTotal())}" value="${move.bytesDone()}"></progress>
        <span class="muted">${Formats.bytes(move.bytesDone())} of ${Formats.bytes(move.bytesTotal())}</span>
      </td>
      @if(mayCancel)<td class="num">@if(!move.topic().isEmpty())<a href="${Links.partition(move.topic(), move.partition())}/move">Cancel</a>@endif</td>@endif
    </tr>
  @endfor
  </tbody>
</table></div>
