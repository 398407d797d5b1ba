@import io.flotilla.console.overview.ClusterSummary
@import io.flotilla.console.web.*
@param Visit visit
@param ClusterSummary model
@template.brokers.section(visit = visit, title = "Brokers", content = @`
  <div class="stack" id="brokers" data-live="3000">
    @template.overview.brokers(cluster = model)
    @if(model.brokers().size() > 1)@template.brokers.links(cluster = model)@endif
  </div>
`)
