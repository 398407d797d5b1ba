@import io.flotilla.console.web.*
@param Visit visit
@param Integer model
!{String topic = visit.text("topic");}
@template.topics.frame(visit = visit, topic = topic, content = @`
  <section class="card narrow">
    <header><h2>Produce a record</h2></header>
    @template.ui.form(visit = visit, action = Links.topic(topic) + "/records", submit = "Produce", content = @`
      <div class="fields">
        <label>Key <input name="key" placeholder="None" autocomplete="off" autocapitalize="off"></label>
        <label>Partition <input name="partition" type="number" min="0" max="${model - 1}" placeholder="Chosen by the key"></label>
      </div>
      <label>Value <textarea name="value" rows="8" spellcheck="false" autofocus></textarea></label>
      <label class="check"><input type="checkbox" name="tombstone" value="1"> Tombstone: no value, which deletes the key from a compacted topic</label>
      <label>Headers <textarea name="headers" rows="2" spellcheck="false"></textarea><small>One name=value on each line.</small></label>
    `)
  </section>
`)
