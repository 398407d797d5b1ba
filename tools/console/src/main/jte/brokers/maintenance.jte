@import io.flotilla.console.brokers.BrokerActions
@import io.flotilla.console.web.*
@import io.flotilla.wire.message.BrokerState
@param Visit visit
@param BrokerActions.Maintenance model
!{var broker = model.broker(); String action = Links.broker(broker.id()) + "/maintenance"; var needing = model.stop().partitions();}
@template.brokers.frame(visit = visit, broker = broker.id(), content = @`
  <section class="card narrow">
    <header><h2>Maintenance</h2></header>
    @if(broker.state() == BrokerState.DECOMMISSIONING)
      <p class="notice info">This broker is being decommissioned. Cancel that first.</p>
    @elseif(broker.state() == BrokerState.MAINTENANCE)
      @template.ui.form(visit = visit, action = action, submit = "End maintenance", content = @`
        <input type="hidden" name="mode" value="off">
        <p>The broker becomes active, and leads its share of its ${Formats.count(broker.replicas(), "replica")} again.</p>
      `)
    @else
      @template.ui.form(visit = visit, action = action, submit = "Start maintenance", content = @`
        <input type="hidden" name="mode" value="on">
        <p>${model.handover().describe()}</p>
        <p>The broker keeps ${Formats.count(broker.replicas(), "replica")}, also while it is down.</p>
        @if(!broker.alive())
          <p class="notice info">The broker is down.</p>
        @elseif(model.stop().safe())
          <p class="notice ok">Every partition stays writable if you then stop this broker.</p>
        @elseif(!model.stop().obstacles().isEmpty())
          <p class="notice warn">If you stop this broker, it may not be able to return. ${String.join(". ", model.stop().obstacles())}.</p>
        @elseif(needing.isEmpty() && !model.stop().shortfalls().isEmpty())
          <p class="notice warn">The other brokers lack the memory to take over, so some groups or transactional ids would wait. ${String.join(". ", model.stop().shortfalls())}.</p>
        @elseif(needing.isEmpty())
          <p class="notice warn">The console could not check every partition, so stopping this broker may not be safe.</p>
        @else
          <p class="notice warn"><strong>Do not stop this broker now.</strong> ${Formats.count(needing.size(), "partition")} would refuse writes, such as
            <a href="${Links.partition(needing.get(needing.size() - 1))}">${needing.get(needing.size() - 1)}</a>.</p>
        @endif
      `)
    @endif
  </section>
`)
