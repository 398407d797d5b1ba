@import io.flotilla.console.access.Deletion
@import io.flotilla.console.web.Visit
@param Visit visit
@param Deletion model
@template.access.frame(visit = visit, title = "Delete " + model.noun(), content = @`
  <section class="card narrow">
    <header><h2>Delete this ${model.noun()}</h2></header>
    @template.ui.form(visit = visit, action = visit.link(), submit = "Delete " + model.noun(), danger = true, content = @`
      <pre>${model.subject()}</pre>
      <p>${model.effect()}</p>
      @template.ui.confirm(name = model.name())
    `)
  </section>
`)
