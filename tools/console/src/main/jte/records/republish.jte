@import io.flotilla.client.records.Outcome
@import io.flotilla.console.records.Editable
@import io.flotilla.console.records.RepublishForm
@import io.flotilla.console.records.TypeChoices
@import io.flotilla.console.web.*
@import java.util.List
@import java.util.stream.Stream
@param Visit visit
@param RepublishForm.Model model
!{String topic = visit.text("topic");}
@template.topics.frame(visit = visit, topic = topic, head = @`<link rel="stylesheet" href="/assets/records.css">`, content = @`
  <section class="card">
    <header><h2>Republish partition ${visit.text("partition")} · offset ${visit.text("offset")}</h2>
      <span class="muted">The copy gets the present time. What you do not edit keeps its bytes, unless the topic's schema needs others.</span>
      @if(Stream.of(model.key(), model.value()).anyMatch(part -> part != null && part.notation().equals(Editable.DECODED)))<a href="${visit.link("format", "hex")}">Edit as hex</a>@endif</header>
    @if(model.outcome() != Outcome.COMMITTED)
      <p class="notice warn">@template.records.outcome(outcome = model.outcome(), explained = true) Every consumer will see the copy.</p>
    @endif
    @if(model.encodings().problem() != null)<p class="notice warn">${model.encodings().problem()}</p>@endif
    @template.ui.form(visit = visit, action = TypeChoices.carriedTo(visit.path(), visit), submit = "Republish", content = @`
      <div class="fields">
        <label>To topic <input name="to" value="${topic}" required autocomplete="off" autocapitalize="off"></label>
        <label>Partition <input name="toPartition" type="number" min="0"><small>Empty: the same one in this topic, and by the key in another.</small></label>
        @template.records.partitioner()
      </div>
      @template.records.field(label = "Key", name = "key", bytes = model.key(), rows = 1)
      @template.records.encoding(label = "Key", name = "key", choices = model.encodings().key(), copy = true)
      @template.records.field(label = "Value", name = "value", bytes = model.value(), rows = 8)
      @template.records.encoding(label = "Value", name = "value", choices = model.encodings().value(), copy = true)
      @if(model.headers() == null)
        @template.records.field(label = "Headers", name = "headers", bytes = null, rows = 0)
      @else
        @for(var header : Stream.concat(model.headers().stream(), Stream.of(new RepublishForm.Header("", new Editable("text", "")))).toList())
          <div class="header-fields">
            <label>Header <input name="headerName" value="${header.name()}" placeholder="None" autocomplete="off" autocapitalize="off"></label>
            @template.records.field(label = "Header value", name = "header", bytes = header.value(), rows = 1)
          </div>
        @endfor
        <p class="muted">Clear a header's name to remove it. Names and escaped text write a backslash as two, and other characters as in JSON's Unicode escapes.</p>
      @endif
    `)
  </section>
`)
