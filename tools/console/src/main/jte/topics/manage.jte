@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.topics.TopicActions
@import io.flotilla.console.web.*
@param Visit visit
@param TopicActions.Model model
!{String topic = model.topic().name(); String path = Links.topic(topic); int partitions = model.topic().partitions().size();}
@template.topics.frame(visit = visit, topic = topic, content = @`
  @if(model.topic().isInternal())
    <p class="notice info">The brokers keep their own state in this topic, so the console does not resize, trim or delete it.</p>
  @else
    <div class="stack narrow">
      @if(visit.may().onTopic(Operation.ALTER, topic))
        <section class="card">
          <header><h2>Add partitions</h2></header>
          @template.ui.form(visit = visit, action = path + "/partitions", submit = "Add partitions", content = @`
            <p class="muted">The topic has ${Formats.count(partitions, "partition")}. New records with a key may then go to another partition than earlier ones. Partitions cannot be removed.</p>
            <label>New total <input name="total" type="number" min="${partitions + 1}" value="${partitions + 1}" required></label>
          `)
        </section>
      @endif
      @if(model.rules().isProtected())
        <p class="notice info" id="protected">
          <strong>This topic is protected against deletion and trimming.</strong>
          To allow them, set <code>deletion.protection</code> to <code>false</code> in its <a href="${path}/settings">settings</a>.
        </p>
      @elseif(!visit.may().onTopic(Operation.DELETE, topic))
        <p class="notice info">To trim or delete this topic, you need the right <code>DELETE</code> on it.</p>
      @else
        @if(model.rules().isOnlyCompacted())
          <p class="notice info">
            <strong>A compacted topic cannot be trimmed.</strong>
            To delete a key, produce a tombstone. A trim needs <code>delete</code> in <code>cleanup.policy</code>, which also turns retention on.
          </p>
        @else
          <section class="card">
            <header><h2>Trim</h2></header>
            @template.ui.form(visit = visit, action = path + "/trim", submit = "Preview", content = @`
              <p class="muted">Deletes the oldest records for good, even those that a group holds. Groups that have not read them move to the first kept record.</p>
              <div class="fields">
                <label>Records
                  <select name="records">
                    <option value="time">Before a time</option>
                    <option value="offset">Before an offset</option>
                    <option value="all">All</option>
                  </select>
                </label>
                <label><span>Time (<span id="at-zone">UTC</span>) or offset</span> <input name="before" placeholder="2026-01-31 12:00" autocomplete="off"></label>
                <input type="hidden" name="zone">
                <label>Partition <input name="partition" type="number" min="0" max="${partitions - 1}" placeholder="All"></label>
              </div>
            `)
          </section>
        @endif
        <section class="card">
          <header><h2>Delete</h2></header>
          @template.ui.form(visit = visit, action = path + "/delete", submit = "Delete topic", danger = true, content = @`
            @template.ui.preview(visit = visit, preview = model.deletion())
            @template.ui.confirm(name = topic)
          `)
        </section>
      @endif
    </div>
  @endif
`)
