@import io.flotilla.client.groups.Group
@import io.flotilla.console.groups.PauseForm
@import io.flotilla.console.web.*
@param Visit visit
@param Group model
@template.groups.frame(visit = visit, group = model, content = @`
  <section class="card narrow">
    @if(PauseForm.status(visit, model).isPresent())
      @template.ui.form(visit = visit, action = "/group/resume?id=" + Links.encode(model.id()), submit = "Resume group", content = @`
        <p>The members continue from the group's offsets.</p>
      `)
    @else
      @template.ui.form(visit = visit, action = visit.link(), submit = "Pause group", danger = true, content = @`
        <p>The members keep running, but get no records until you resume the group.</p>
        @template.ui.preview(visit = visit, preview = PauseForm.preview(visit, model))
      `)
    @endif
  </section>
`)
