@import io.flotilla.client.admin.Transactions
@import io.flotilla.console.transactions.TransactionPages
@import io.flotilla.console.web.*
@param Visit visit
@param Transactions.Transaction model
@template.layout(visit = visit, title = "Abort a transaction", section = "Transactions", content = @`
  <p class="crumbs"><a href="/transactions">Transactions</a> / <a href="${Links.transaction(model.id())}">${model.id()}</a></p>
  <div class="heading"><h1>Abort the transaction</h1></div>
  <section class="card narrow">
    @template.ui.form(visit = visit, action = "/transaction/abort?id=" + Links.encode(model.id()), submit = "Abort transaction", danger = true, content = @`
      <input type="hidden" name="transaction" value="${TransactionPages.identity(model)}">
      @template.ui.preview(visit = visit, preview = model.previewAbort())
      <p>Partitions: @template.ui.partitions(visit = visit, partitions = model.partitions())</p>
      @template.ui.confirm(name = "abort")
    `)
  </section>
`)
