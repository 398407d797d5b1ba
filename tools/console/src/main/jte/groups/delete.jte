@import io.flotilla.client.groups.Group
@import io.flotilla.client.groups.OffsetLoss
@import io.flotilla.console.groups.QueueReports
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param Group model
@template.groups.frame(visit = visit, group = model, content = @`
  <section class="card narrow">
    <header><h2>Delete this group</h2></header>
    @if(model.members().isEmpty())
      @template.ui.form(visit = visit, action = visit.link(), submit = "Delete group", danger = true, content = @`
        @template.ui.preview(visit = visit, preview = QueueReports.of(visit).addTo(OffsetLoss.ofDeletion(model), List.of(model.id())))
        @template.ui.confirm(name = model.id())
      `)
    @else
      @template.groups.occupied(group = model)
    @endif
  </section>
`)
