@import io.flotilla.console.groups.DiscardForm
@import io.flotilla.console.web.*
@param Visit visit
@param DiscardForm.Model model
@template.groups.lettersFrame(visit = visit, id = model.id(), group = model.group(), content = @`
  @template.ui.missing(what = "the dead letters", part = model.plan())
  @if(!model.plan().isMissing())
    <section class="card narrow">
      <header><h2>Discard dead letters</h2></header>
      @template.ui.form(visit = visit, action = visit.link(), submit = "Discard letters", danger = true, more = @`<a href="${Links.deadLetters(model.id())}">Cancel</a>`, content = @`
        @for(var end : model.plan().get().ends().entrySet())<input type="hidden" name="${DiscardForm.field(end.getKey())}" value="${end.getValue()}">@endfor
        @template.ui.preview(visit = visit, preview = model.plan().get().preview())
        @template.ui.confirm(name = model.id())
      `)
    </section>
  @endif
`)
