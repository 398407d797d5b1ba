@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.client.admin.Balancing
@import io.flotilla.console.web.*
@param Visit visit
@param Balancing.Status model
!{var paging = Paging.of(visit, model.moves());}
@template.brokers.section(visit = visit, title = "Moves", content = @`
  <div class="stack" id="moves" data-live="2000">
    @if(model.rebalancing())<p class="notice info">A rebalance is running. It starts further moves as these end, also in place of one that you cancel.</p>@endif
    <section class="card">
      @if(model.moveCount() == 0)
        @template.ui.empty(title = "No replicas are moving", content = @`
          ${model.automatic() ? "The balancer starts moves when brokers are uneven." : "Automatic balancing is off."} To move one partition, open its page.
        `)
      @else
        <header>
          <h2>${Formats.count(model.moveCount(), "move")}</h2>
          <progress aria-label="Copied in all" max="${Math.max(1, model.moveBytesTotal())}" value="${model.moveBytesDone()}"></progress>
          <span class="muted">${Formats.bytes(model.moveBytesDone())} of ${Formats.bytes(model.moveBytesTotal())} copied</span>
        </header>
        @template.moves.table(moves = paging.items(), mayCancel = !visit.readOnly() && visit.may().onCluster(Operation.ALTER))
        @template.ui.pager(visit = visit, paging = paging)
      @endif
    </section>
  </div>
`)
