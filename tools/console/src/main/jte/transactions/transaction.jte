@import io.flotilla.wire.text.Amounts
@import io.flotilla.client.admin.Transactions
@import io.flotilla.console.transactions.TransactionPages
@import io.flotilla.console.web.*
@import java.time.Duration
@param Visit visit
@param Transactions.Transaction model
@template.layout(visit = visit, title = model.id(), section = "Transactions", content = @`
  <p class="crumbs"><a href="/transactions">Transactions</a></p>
  <div id="transaction" data-live="2000">
    <div class="heading">
      <h1>${model.id()}</h1><span class="badge ${model.isOpen() ? "info" : ""}">${model.state()}</span>
      @if(TransactionPages.mayAbort(visit, model))<a class="button push" href="/transaction/abort?id=${Links.encode(model.id())}">Abort</a>@endif
    </div>
    <div class="stack">
      <dl class="stats">
        @if(model.isOpen() && model.startTimeMs() >= 0)
          <div><dt>Open for</dt><dd>${Amounts.duration(Duration.ofMillis(Math.max(0, System.currentTimeMillis() - model.startTimeMs())))}</dd></div>
        @endif
        <div><dt>Timeout</dt><dd>${Amounts.duration(Duration.ofMillis(model.timeoutMs()))}</dd></div>
        <div><dt>Producer id</dt><dd>${model.producerId()}</dd></div>
        <div><dt>Epoch</dt><dd>${model.producerEpoch()}</dd></div>
        <div><dt>Coordinator</dt><dd>Broker ${model.coordinator()}</dd></div>
      </dl>
      <section class="card"><p class="body">
        @if(!model.isOpen())
          This id has no open transaction, and holds back no consumer.
        @else
          ${model.state().equals(Transactions.ONGOING) ? "The transaction is open in" : "The transaction is decided. Its coordinator still has to write a marker to"}
          ${Formats.count(model.partitions().size(), "partition")}: @template.ui.partitions(visit = visit, partitions = model.partitions())
        @endif
      </p></section>
    </div>
  </div>
`)
