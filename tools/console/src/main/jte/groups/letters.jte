@import io.flotilla.console.groups.DeadLettersPage
@import io.flotilla.console.groups.DiscardForm
@import io.flotilla.console.web.*
@param Visit visit
@param DeadLettersPage.Model model
@template.groups.lettersFrame(visit = visit, id = model.id(), group = model.group(), content = @`
  @template.ui.missing(what = "the dead letters", part = model.letters())
  @if(!model.letters().isMissing())
    !{DeadLettersPage.Letters letters = model.letters().get(); Paging<DeadLettersPage.Row> paging = Paging.of(visit, letters.rows());}
    !{boolean none = letters.count() == 0 && letters.complete();}
    @if(!none && !visit.readOnly())
      <form class="toolbar" method="get" action="/group/dead-letters">
        <input type="hidden" name="id" value="${model.id()}">
        <input type="hidden" name="preview" value="1">
        <label>Redrive to <input name="to" value="${visit.text("to")}" placeholder="Each job's own topic" autocomplete="off"></label>
        <button class="${model.preview() == null ? "primary" : null}">Preview</button>
      </form>
    @endif
    <div class="stack">
      @if(model.preview() != null && model.preview().failed())
        <p class="notice bad" role="alert">@template.ui.prose(text = model.preview().problem())</p>
      @elseif(model.preview() != null && !none)
        !{DeadLettersPage.Result preview = model.preview().get();}
        <section class="card narrow">
          @template.ui.form(visit = visit, action = visit.link("preview", "", "page", ""), submit = "Redrive", content = @`
            <p>This sends ${preview.complete() ? "" : "at least "}${Formats.count(preview.jobs(), "job")} to <code>${Formats.list(preview.targets())}</code>, and any that fail before you confirm.</p>
            @for(String caution : preview.cautions())<p class="notice warn">@template.ui.prose(text = caution)</p>@endfor
            @if(preview.needsConsent())<label class="check"><input type="checkbox" name="duplicates" value="1" required> The other groups may get these jobs again</label>@endif
            @template.ui.confirm(name = model.id())
          `)
        </section>
      @endif
      <section class="card">
        @if(none)
          @template.ui.empty(title = "No dead letters", content = @`Jobs appear here when they run out of deliveries or a worker rejects them.`)
        @else
          <header><h2>${letters.complete() ? "" : "At least "}${Formats.count(letters.count(), "dead letter")}</h2>
            <span class="muted">@if(letters.count() > paging.total())The first ${Formats.number(paging.total())} in@else In@endif@for(String topic : letters.topics()) <a href="${Links.topic(topic)}/records">${topic}</a>@if(!visit.readOnly()) (<a href="${DiscardForm.link(model.id(), topic)}" aria-label="Discard the letters in ${topic}">discard</a>)@endif@endfor</span>
          </header>
          <div class="table"><table>
            <thead><tr><th>Failed at</th><th>Original</th><th>Cause</th><th class="num wide-only">Deliveries</th><th class="wide-only">Value</th></tr></thead>
            <tbody>
            @for(DeadLettersPage.Row row : paging.items())
              <tr>
                <td><a href="${row.link()}">${Formats.time(row.timestamp())}</a></td>
                <td class="wrap">@template.ui.records(visit = visit, topic = row.origin().partition().topic(), href = row.originLink(), label = row.origin().partition() + " · " + Formats.number(row.origin().offset()))</td>
                <td class="wrap">${row.cause()}</td>
                <td class="num wide-only">${row.deliveries()}</td>
                <td class="wrap wide-only">@if(row.value() == null)<span class="muted">Not copied</span>@else<bdi class="mono">${row.value()}</bdi>@endif</td>
              </tr>
            @endfor
            </tbody>
          </table></div>
          @template.ui.pager(visit = visit, paging = paging)
        @endif
      </section>
    </div>
  @endif
`)
