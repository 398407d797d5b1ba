@import io.flotilla.console.brokers.BrokerActions
@import io.flotilla.console.web.*
@import io.flotilla.wire.message.BrokerState
@param Visit visit
@param BrokerActions.Decommission model
!{var broker = model.broker(); String action = Links.broker(broker.id()) + "/decommission";}
@template.brokers.frame(visit = visit, broker = broker.id(), content = @`
  <section class="card narrow">
    <header><h2>Decommission</h2></header>
    @if(broker.state() == BrokerState.DECOMMISSIONING)
      @template.ui.form(visit = visit, action = action + "/cancel", submit = "Keep the broker", content = @`
        <p>This cancels the decommission. The broker still has ${Formats.count(broker.replicas(), "replica")}, and becomes active again.</p>
      `)
    @elseif(!model.refusal().isEmpty())
      <p class="notice warn"><strong>The cluster would refuse it.</strong> @template.ui.prose(text = model.refusal())</p>
    @else
      @template.ui.form(visit = visit, action = action, submit = "Decommission", danger = true, content = @`
        <p>This moves ${Formats.count(broker.replicas(), "replica")} (${Formats.bytes(broker.bytes())}) off the broker at <span class="mono">${broker.address().toString()}</span>,
          @if(broker.metadataVoter())replaces it as a metadata voter,@endif and removes it for good. You can cancel until it is gone.</p>
        @template.ui.confirm(name = "broker " + broker.id())
      `)
    @endif
  </section>
`)
