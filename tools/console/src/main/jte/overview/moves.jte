@import io.flotilla.console.overview.ClusterSummary
@import io.flotilla.console.web.*
@param ClusterSummary cluster
@if(!cluster.moves().isEmpty())
  !{var balance = cluster.balance().orElseThrow();}
  <section class="card">
    <header>
      <h2>Moves</h2>
      <span class="muted">${Formats.count(balance.moveCount(), "partition")}, ${Formats.bytes(balance.moveBytesDone())} of ${Formats.bytes(balance.moveBytesTotal())} copied</span>
      <a class="push" href="/moves">All moves</a>
    </header>
    @template.moves.table(moves = cluster.moves(), mayCancel = false)
  </section>
@endif
