@import io.flotilla.console.web.*
@param Visit visit
@param Integer model
@template.brokers.frame(visit = visit, broker = model, content = @`
  <div class="stack" id="broker">
    <section class="card">
      @template.ui.empty(title = "Broker " + model + " is decommissioned", content = @`Its process exits, and its data is no longer needed.`)
    </section>
  </div>
`)
