@import io.flotilla.console.topics.Question
@import io.flotilla.console.web.*
@import java.util.Map
@param Visit visit
@param Question model
@template.topics.frame(visit = visit, topic = model.topic(), content = @`
  <div class="stack narrow">
    <section class="card">
      <header><h2>${model.title()}</h2></header>
      @template.ui.form(visit = visit, action = visit.path(), submit = model.submit(), danger = true, more = @`<a href="${Links.topic(model.topic()) + model.back()}">Cancel</a>`, content = @`
        @template.ui.preview(visit = visit, preview = model.preview())
        @for(Map.Entry<String, String> field : model.fields().entrySet())
          <input type="hidden" name="${field.getKey()}" value="${field.getValue()}">
        @endfor
        @template.ui.confirm(name = model.topic())
      `)
    </section>
  </div>
`)
