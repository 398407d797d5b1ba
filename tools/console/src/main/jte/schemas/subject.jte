@import io.flotilla.console.schemas.SchemaPages
@import io.flotilla.console.web.*
@import io.flotilla.schemas.client.Subjects
@param Visit visit
@param SchemaPages.Subject model
!{String subject = visit.text("subject"); var shown = model.shown(); boolean deleted = !model.versions().contains(shown.version());}
@template.layout(visit = visit, title = subject, section = "Schemas", head = @`<link rel="stylesheet" href="/assets/schemas.css">`, content = @`
  <p class="crumbs"><a href="/schemas">Schemas</a></p>
  <div class="heading">
    <h1>${subject}</h1>
    <span class="badge">${SchemaPages.label(shown.schema().type())}</span>
    <span class="badge info" title="Compatibility level">${model.compatibility()}</span>
    @if(model.mayRegister() && !visit.readOnly())<a class="button primary push" href="/new-schema?subject=${Links.encode(subject)}">New version</a>@endif
  </div>
  <form class="toolbar" method="get" action="/schema">
    <input type="hidden" name="subject" value="${subject}">
    <label>Version
      <select name="version" data-submit>
        @for(int version : model.versions())<option selected="${version == shown.version()}">${version}</option>@endfor
        @if(deleted)<option selected>${shown.version()}</option>@endif
      </select>
    </label>
    <label>Compare with
      <select name="compare" data-submit>
        <option value="">Nothing</option>
        @for(int version : model.versions())<option selected="${String.valueOf(version).equals(visit.text("compare"))}">${version}</option>@endfor
      </select>
    </label>
    <button>Show</button>
  </form>
  <section class="card">
    <header>
      <h2>@if(model.diff() == null)Version ${shown.version()}@else Changes from version ${visit.text("compare")} to ${shown.version()}@endif</h2>
      <span class="muted">Id ${shown.id()}</span>
      @if(deleted)<span class="badge warn">Soft-deleted</span>@endif
    </header>
    <div class="body stack">
      @if(model.diff() == null)
        @for(var reference : shown.schema().references())
          <p>Refers to <code>${reference.name()}</code> in
            <a href="${SchemaPages.link(Subjects.in(Subjects.context(subject), reference.subject()), reference.version())}">${reference.subject()}, version ${reference.version()}</a></p>
        @endfor
        <pre id="schema">${shown.schema().indented()}</pre>
      @else
        @template.schemas.diff(diff = model.diff())
      @endif
    </div>
  </section>
`)
