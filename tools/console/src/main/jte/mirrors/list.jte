@import io.flotilla.client.mirror.*
@import io.flotilla.console.web.*
@param Visit visit
@param Part<MirrorStatus> model
@template.layout(visit = visit, title = "Mirrors", section = "Mirrors", content = @`
  <div class="heading"><h1>Mirrors</h1></div>
  <%-- Asking again without the right would only add to the audit log. --%>
  <div class="stack" id="mirrors" data-live="${model.denied() ? null : "3000"}">
    @template.ui.missing(what = "the mirror links", part = model)
    @if(!model.isMissing())
      @for(MirrorLink link : model.get().links())
        @template.mirrors.link(visit = visit, link = link)
      @endfor
      @if(model.get().links().isEmpty())
        <section class="card">
          @template.ui.empty(title = "No mirror links", content = @`
            A link copies topics from Kafka or another Flotilla, with the same offsets. <code>flotilla mirror create</code> makes one.
          `)
        </section>
      @endif
    @endif
  </div>
`)
