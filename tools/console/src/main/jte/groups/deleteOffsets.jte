@import io.flotilla.client.groups.OffsetDeletion
@import io.flotilla.console.web.*
@param Visit visit
@param OffsetDeletion model
@template.groups.frame(visit = visit, group = model.group(), content = @`
  <section class="card narrow">
    <header><h2>Delete the offsets in one topic</h2></header>
    @if(model.awaitsEmptyGroup())
      @template.groups.occupied(group = model.group())
    @else
      @template.ui.form(visit = visit, action = visit.link(), submit = "Delete offsets", danger = true, content = @`
        @template.ui.preview(visit = visit, preview = model.preview())
        @template.ui.confirm(name = model.topic())
      `)
    @endif
  </section>
`)
