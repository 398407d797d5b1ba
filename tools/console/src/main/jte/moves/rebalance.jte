@import io.flotilla.console.moves.MovePages
@import io.flotilla.console.web.*
@import io.flotilla.wire.message.RebalanceResponse
@param Visit visit
@param RebalanceResponse model
!{var paging = Paging.of(visit, model.moves()); boolean unpin = !visit.text("unpin").isEmpty();}
@template.brokers.section(visit = visit, title = "Rebalance", content = @`
  <form class="toolbar" method="get" action="/rebalance">
    <label class="check"><input type="checkbox" name="unpin" data-submit checked="${unpin}"> Also move partitions whose brokers a user chose, now and later</label>
  </form>
  <div class="stack">
    @if(model.replicaMoves() + model.leaderMoves() == 0)
      <section class="card">@template.ui.empty(title = "No further moves are needed", content = @`A rebalance evens out replicas and leaders over the active brokers that are up.`)</section>
    @else
      <section class="card">
        <header><h2>Preview</h2><span class="muted">A rebalance would move ${MovePages.summary(model)}.</span></header>
        <div class="table"><table class="cards">
          <thead><tr><th>Partition</th><th>Now</th><th>Afterwards</th><th class="num">To copy</th><th>Reason</th></tr></thead>
          <tbody>
          @for(var move : paging.items())
            <tr>
              <td class="wrap">@template.moves.name(topic = move.topic(), partition = move.partition())</td>
              <td data-label="Now">${Formats.list(move.replicas())}</td>
              <td data-label="Afterwards">${Formats.list(move.target())}</td>
              <td data-label="To copy" class="num">${Formats.bytes(move.bytes())}</td>
              <td data-label="Reason">${move.reason()}</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = paging)
      </section>
      <section class="card narrow">
        @template.ui.form(visit = visit, action = "/rebalance", submit = "Start rebalance", content = @`
          <p>Partitions stay available while they move. The balancer plans again as it goes, so the moves may differ from the preview.</p>
          @if(unpin)<input type="hidden" name="unpin" value="on">@endif
        `)
      </section>
    @endif
  </div>
`)
