@import io.flotilla.console.web.*
@param Visit visit
@param Refusal model
@template.layout(visit = visit, title = model.title(), content = @`
  <div class="card empty">
    <h1>${model.title()}</h1>
    <p>@template.ui.prose(text = model.text())</p>
    <p>
      @if(model.status() == 503)<a class="button" href="">Try again</a>@endif
      @if(visit.path().startsWith("/topics/"))<a class="button" href="/topics">Show all topics</a>@endif
      <a class="button" href="/">Go to the overview</a>
    </p>
  </div>
`)
