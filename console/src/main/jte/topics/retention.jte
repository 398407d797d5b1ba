@import io.flotilla.console.topics.TopicSettingsPage
@import io.flotilla.console.web.*
@param Visit visit
@param TopicSettingsPage.Question model
!{String topic = model.loss().topic(); String path = Links.topic(topic) + "/settings";}
@template.topics.frame(visit = visit, topic = topic, content = @`
  <div class="stack narrow">
    <section class="card">
      <header><h2>Set ${model.name()} to ${model.reset() ? "its default" : model.value()}?</h2></header>
      @template.ui.form(visit = visit, action = path, submit = "Save and delete records", danger = true, more = @`<a href="${path}">Cancel</a>`, content = @`
        <p class="notice bad" role="alert">${model.loss().warning()}</p>
        <input type="hidden" name="name" value="${model.name()}">
        <input type="hidden" name="value" value="${model.value()}">
        @if(model.reset())<input type="hidden" name="reset" value="yes">@endif
        @template.ui.confirm(name = topic)
      `)
    </section>
  </div>
`)
