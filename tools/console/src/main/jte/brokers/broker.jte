@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.wire.text.Amounts
@import io.flotilla.console.brokers.BrokerPages
@import io.flotilla.console.web.*
@import io.flotilla.wire.message.BrokerState
@param Visit visit
@param BrokerPages.Model model
!{var broker = model.broker(); var load = model.load(); String path = Links.broker(broker.id());}
@template.brokers.frame(visit = visit, broker = broker.id(), content = @`
  <div class="stack" id="broker" data-live="2000">
    <div class="row">
      <span class="badge ${broker.tone()}">${broker.state()}</span>
      @if(broker.leadsMetadata())<span class="badge">metadata leader</span>@elseif(load != null && load.metadataVoter())<span class="badge">metadata voter</span>@endif
      <span class="mono wrap">${broker.address().toString()}</span>
      @if(load != null && !visit.readOnly() && visit.may().onCluster(Operation.ALTER))
        <span class="row push">
          @if(load.state() == BrokerState.DECOMMISSIONING)
            <a class="button" href="${path}/decommission">Cancel decommission</a>
          @else
            <a class="button" href="${path}/maintenance">${load.state() == BrokerState.MAINTENANCE ? "End maintenance" : "Maintenance"}</a>
            <a class="button" href="${path}/decommission">Decommission</a>
          @endif
        </span>
      @endif
    </div>
    @if(load == null)
      <p class="notice warn">The metadata leader does not answer, so maintenance and decommissions can neither be shown nor changed.</p>
    @elseif(model.decommission() != null)
      !{var progress = model.decommission();}
      <p class="notice info" id="progress">
        <strong>Decommissioning.</strong> <progress aria-label="Moved" max="100" value="${Math.round(100 * progress.fraction())}"></progress>
        @if(progress.replicasLeft() == 0)
          All replicas have moved, and the cluster is unregistering the broker.
        @else
          ${Formats.count(progress.replicasLeft(), "replica")} and ${Formats.bytes(progress.bytesLeft())} to <a href="/moves">move</a>${progress.timeLeft().map(left -> ", " + Amounts.duration(left) + " left").orElse("")}.
        @endif
      </p>
    @elseif(load.state() == BrokerState.MAINTENANCE)
      <p class="notice info" id="progress">
        <strong>In maintenance.</strong>
        @if(load.leaders() == 0)
          It leads no partition.
        @else
          <progress aria-label="Replicas that do not lead" max="${load.replicas()}" value="${load.replicas() - load.leaders()}"></progress>
          It still leads ${Formats.count(load.leaders(), "partition")}.
        @endif
      </p>
    @endif
    @if(load != null && load.blocker() != null)<p class="notice warn"><strong>Blocked:</strong> ${load.blocker()}.</p>@endif
    @if(broker.storeProblem() != null)<p class="notice warn"><strong>It cannot use the object store:</strong> ${broker.storeProblem()}</p>@endif
    <dl class="stats">
      <div><dt>Leaders</dt><dd>${Formats.number(broker.leaders())}</dd></div>
      <div><dt>Replicas</dt><dd>${Formats.number(broker.replicas())}</dd></div>
      <div><dt>Data</dt><dd>${Formats.bytes(broker.dataBytes())}</dd></div>
      <div><dt>Rack</dt><dd>${broker.rack().isEmpty() ? "–" : broker.rack()}</dd></div>
    </dl>
    <section class="card">
      <header><h2>Disks</h2></header>
      @if(broker.disks().isEmpty())
        <p class="body muted">Unknown, because the broker ${broker.state().equals("down") ? "is down" : "did not answer"}.</p>
      @else
        <div class="table"><table class="cards">
          <thead><tr><th>Log directory</th><th>State</th><th class="num">Capacity</th><th class="num">Free</th><th>Used</th><th>Free space lasts</th><th>Growing</th></tr></thead>
          <tbody>
          @for(var disk : broker.disks())
            <tr>
              <td class="wrap mono">${disk.path()}</td>
              <td data-label="State"><span class="badge ${disk.failed() ? "bad" : disk.slow() ? "warn" : "ok"}">${disk.failed() ? "failed" : disk.slow() ? "slow" : "working"}</span></td>
              <td data-label="Capacity" class="num">${Formats.bytes(disk.totalBytes())}</td>
              <td data-label="Free" class="num">${Formats.bytes(disk.freeBytes())}</td>
              <td data-label="Used">@if(disk.totalBytes() > 0)<progress aria-label="Used disk space" max="${disk.totalBytes()}" value="${disk.totalBytes() - disk.freeBytes()}"></progress>@else–@endif</td>
              <td data-label="Free space lasts">${disk.forecast().lasts()}</td>
              <td data-label="Growing" class="wrap">${disk.forecast().growing().isEmpty() ? "–" : disk.forecast().growing()}</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
      @endif
    </section>
  </div>
`)
