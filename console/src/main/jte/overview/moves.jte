@import io.flotilla.console.overview.ClusterSummary
@import io.flotilla.console.web.*
@param ClusterSummary cluster
@if(!cluster.moves().isEmpty())
  !{var balance = cluster.balance().orElseThrow();}
  <section class="card">
    <header>
      <h2>Moves</h2>
      <span class="muted">${Formats.count(balance.moveCount(), "partition")}, ${Formats.bytes(balance.moveBytesDone())} of ${Formats.bytes(balance.moveBytesTotal())} copied</span>
    </header>
    <div class="table"><table>
      <thead><tr><th>Partition</th><th>From broker</th><th>To broker</th><th>Progress</th></tr></thead>
      <tbody>
      @for(var move : cluster.moves())
        <tr>
          <td>
            @if(move.topic().isEmpty())
              <span class="muted">a topic that you may not see</span>
            @else
              <a href="${Links.partition(move.topic(), move.partition())}">${move.topic()}-${move.partition()}</a>
            @endif
          </td>
          <td>${Formats.list(move.removing())}</td>
          <td>${Formats.list(move.adding())}</td>
          <td>
            <progress aria-label="Copied" max="${Math.max(1, move.bytesTotal())}" value="${move.bytesDone()}"></progress>
            <span class="muted">${Formats.bytes(move.bytesDone())} of ${Formats.bytes(move.bytesTotal())}</span>
          </td>
        </tr>
      @endfor
      </tbody>
    </table></div>
  </section>
@endif
