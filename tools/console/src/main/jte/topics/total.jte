<%-- An amount, and how much of its limit that is. A negative limit means none. --%>
@import java.util.function.LongFunction
@param long used
@param long limit
@param LongFunction<String> format
@if(limit < 0)
  ${format.apply(used)}
@else
  <progress class="${used > limit ? "warn" : ""}" aria-label="Share of the total" max="${Math.max(1, limit)}" value="${used}"></progress>
  ${format.apply(used)} <span class="muted">of ${format.apply(limit)}</span>
  @if(used > limit)<span class="badge warn">over</span>@endif
@endif
