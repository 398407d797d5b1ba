@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.topics.*
@import io.flotilla.console.web.*
@param Visit visit
@param TopicSettingsPage.Model model
!{boolean mayChange = !visit.readOnly() && visit.may().onTopic(Operation.ALTER_CONFIGS, model.topic());}
@template.topics.frame(visit = visit, topic = model.topic(), head = @`<link rel="stylesheet" href="/assets/topics.css">`, content = @`
  @template.ui.missing(what = "the settings", part = model.rows())
  @if(!model.rows().isMissing())
    <section class="card">
      <header><h2>Settings</h2><span class="muted">Open one to read about it${mayChange ? " or change it" : ""}.</span></header>
      @for(TopicSettingsPage.Row row : model.rows().get())
        <details class="setting">
          <summary>
            <span class="mono">${row.name()}</span>
            <span>
              <span class="mono">${row.value()}</span> <span class="muted">${row.readable()}</span>
              @if(row.own())<span class="badge info">set on this topic</span>@endif
            </span>
          </summary>
          @if(mayChange)
            @template.ui.form(visit = visit, action = Links.topic(model.topic()) + "/settings", submit = "Save", more = @`
              @if(row.own())<button name="reset" value="yes">Reset to default</button>@endif
            `, content = @`
              <p class="muted">@template.ui.prose(text = row.doc())</p>
              <input type="hidden" name="name" value="${row.name()}">
              <input type="hidden" name="zone">
              <label>Value <input name="value" value="${row.value()}" autocomplete="off" spellcheck="false"><small>${row.allowed()}</small></label>
            `)
          @else
            <div class="form"><p class="muted">@template.ui.prose(text = row.doc())</p></div>
          @endif
        </details>
      @endfor
    </section>
  @endif
`)
