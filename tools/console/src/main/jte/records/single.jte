@import io.flotilla.console.records.RecordPages.Single
@import io.flotilla.console.records.TypeChoices
@import io.flotilla.console.records.RepublishForm
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param Single model
!{String topic = visit.text("topic"); var found = model.found();}
@template.topics.frame(visit = visit, topic = topic, head = @`<link rel="stylesheet" href="/assets/records.css"><script type="module" src="/assets/records.js"></script>`, content = @`
  <section class="card">
    <header class="records-head">
      <h2>Partition ${found.partition()} · offset ${Formats.number(found.offset())}</h2>
      <form class="row" method="get" action="${visit.path()}">
        <label class="check">Key @template.ui.select(visit = visit, name = "keys", submit = true, options = TypeChoices.optionsAfter("", "Auto"))</label>
        <label class="check">Value @template.ui.select(visit = visit, name = "values", submit = true, options = TypeChoices.optionsAfter("", "Auto"))</label>
        <label class="check">Format @template.ui.select(visit = visit, name = "format", submit = true, options = List.of("json", "JSON", "text", "Text", "hex", "Hex"))</label>
        @for(String name : io.flotilla.console.schemas.ChosenSubjects.PARAMETERS)@if(!visit.text(name).isEmpty())<input type="hidden" name="${name}" value="${visit.text(name)}">@endif@endfor
      </form>
      <a class="button" href="${TypeChoices.carriedTo(Links.topic(topic) + "/records?from=offset&at=" + found.offset() + "&partition=" + found.partition(), visit)}">Read on from here</a>
    </header>
    <div class="body">@template.records.record(visit = visit, found = found, rendering = model.rendering(), republish = RepublishForm.isOffered(visit), single = true)</div>
  </section>
`)
