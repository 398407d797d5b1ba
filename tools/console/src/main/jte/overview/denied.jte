@import io.flotilla.console.web.*
@param Visit visit
@param Part<?> model
@template.layout(visit = visit, title = "Overview", section = "Overview", content = @`
  <div class="card empty">
    <h1>You may not see the cluster's health</h1>
    <p>The overview needs the right <code>DESCRIBE</code> on the cluster. The other pages show the topics and groups that you may describe.</p>
    <p class="muted">@template.ui.prose(text = model.problem())</p>
    <p><a class="button primary" href="/topics">Show my topics</a></p>
  </div>
`)
