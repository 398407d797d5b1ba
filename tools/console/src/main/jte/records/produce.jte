@import io.flotilla.console.records.ProduceForm
@import io.flotilla.console.records.TypeChoices
@import io.flotilla.console.web.*
@param Visit visit
@param ProduceForm.Model model
!{String topic = visit.text("topic");}
@template.topics.frame(visit = visit, topic = topic, head = @`<link rel="stylesheet" href="/assets/records.css"><script type="module" src="/assets/produce.js"></script>`, content = @`
  <section class="card narrow">
    <header><h2>Produce a record</h2></header>
    @template.ui.form(visit = visit, action = TypeChoices.carriedTo(Links.topic(topic) + "/records", visit), submit = "Produce", content = @`
      @if(model.encodings().problem() != null)<p class="notice warn">${model.encodings().problem()}</p>@endif
      <div class="editable">
        <label>Key <input name="key" placeholder="None" autocomplete="off" autocapitalize="off"></label>
        <label>Key type @template.ui.select(visit = visit, name = "keys", options = TypeChoices.optionsAfter("", "string"))</label>
      </div>
      <div class="fields">
        <label>Partition <input name="partition" type="number" min="0" max="${model.partitions() - 1}" placeholder="Chosen by the key"></label>
        @template.records.partitioner()
      </div>
      @template.records.encoding(label = "Key", name = "key", choices = model.encodings().key())
      <div class="editable">
        <label>Value <textarea name="value" rows="10" spellcheck="false" autofocus></textarea></label>
        <label>Value type @template.ui.select(visit = visit, name = "values", options = TypeChoices.optionsAfter("", "string"))</label>
      </div>
      @template.records.encoding(label = "Value", name = "value", choices = model.encodings().value())
      <label class="check"><input type="checkbox" name="tombstone" value="1"> Tombstone: no value, which deletes the key from a compacted topic</label>
      <label>Headers <textarea name="headers" rows="2" spellcheck="false"></textarea><small>One name=value on each line.</small></label>
    `)
  </section>
`)
