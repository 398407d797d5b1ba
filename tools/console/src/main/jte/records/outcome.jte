@import io.flotilla.client.records.Outcome
@param Outcome outcome
@param boolean explained = false
@if(outcome == Outcome.ABORTED)
  <span class="badge bad">Aborted</span>@if(explained) Its transaction was aborted. Consumers with read_committed never see it.@endif
@elseif(outcome == Outcome.OPEN)
  <span class="badge warn">Open</span>@if(explained) Its transaction was open when this was read, and may still be aborted.@endif
@elseif(outcome == Outcome.UNKNOWN)
  <span class="badge warn">Unconfirmed</span>@if(explained) Its transaction may have been aborted. Brokers report that once an earlier transaction has ended.@endif
@endif
