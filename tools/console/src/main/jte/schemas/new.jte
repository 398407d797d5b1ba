@import io.flotilla.console.schemas.SchemaPages
@import io.flotilla.console.web.*
@import io.flotilla.schemas.model.SchemaType
@param Visit visit
@param SchemaPages.Draft model
!{var verdict = model.verdict(); String references = String.join("\n", model.schema().references().stream().map(Object::toString).toList());}
@template.layout(visit = visit, title = "Register a schema", section = "Schemas", head = @`<link rel="stylesheet" href="/assets/schemas.css"><script type="module" src="/assets/schemas.js"></script>`, content = @`
  <p class="crumbs"><a href="/schemas">Schemas</a></p>
  <div class="heading"><h1>Register a schema</h1></div>
  <div class="columns">
    <section class="card">
      @template.ui.form(visit = visit, action = "/schemas/check", submit = "Check compatibility", content = @`
        <div class="fields">
          <label>Subject <input name="subject" value="${model.subject()}" placeholder="TOPIC-value" autocomplete="off" autocapitalize="off" spellcheck="false" required></label>
          <label>Format
            <select name="type">
              @for(SchemaType type : SchemaType.values())<option value="${type.name()}" selected="${type == model.schema().type()}">${SchemaPages.label(type)}</option>@endfor
            </select>
          </label>
        </div>
        <label>Schema <textarea name="schema" rows="20" spellcheck="false" required>${model.schema().text()}</textarea></label>
        <label>References <textarea name="references" rows="2" spellcheck="false">${references}</textarea><small>Optional. One NAME=SUBJECT:VERSION on each line.</small></label>
      `)
    </section>
    <section class="card" id="verdict">
      <div id="unchecked" hidden="${verdict != null}">
        @template.ui.empty(title = verdict == null ? "Not checked yet" : "Edited since the check", content = @`The check changes nothing. If it passes, you can register the schema.`)
      </div>
      @if(verdict != null)
        <div class="body stack" id="checked">
          <p class="notice ${verdict.compatible() ? "ok" : "bad"}" role="status">
            <strong>${verdict.compatible() ? "Compatible" : "Not compatible"}</strong> with ${model.subject()} (${model.compatibility()}). Nothing is registered yet.
          </p>
          @for(String reason : verdict.reasons())<p>${reason}</p>@endfor
          @if(verdict.compatible())
            @template.ui.form(visit = visit, action = "/schemas", submit = "Register as checked", content = @`
              <input type="hidden" name="subject" value="${model.subject()}">
              <input type="hidden" name="type" value="${model.schema().type().name()}">
              <input type="hidden" name="schema" value="${model.schema().text()}">
              <input type="hidden" name="references" value="${references}">
            `)
          @endif
          @if(model.diff() != null)
            <h2>Changes from the newest version</h2>
            @template.schemas.diff(diff = model.diff())
          @endif
        </div>
      @endif
    </section>
  </div>
`)
