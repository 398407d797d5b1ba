<%-- Says which coordinators a list lacks. --%>
@import io.flotilla.client.topics.Partial
@import io.flotilla.console.web.*
@param String what
@param Partial<?> partial
@if(!partial.isComplete())
  <p class="notice warn">
    <strong>Some ${what} may be missing.</strong>
    @for(int broker : partial.missingBrokers())Broker ${broker} did not answer. @endfor
    @if(!partial.leaderless().isEmpty())
      <a href="${Links.topic(partial.leaderless().get(0).topic())}">${partial.leaderless().get(0).topic()}</a>, which stores them,
      has ${Formats.count(partial.leaderless().size(), "partition")} without a leader.
    @endif
    The <a href="/">overview</a> shows what is down.
  </p>
@endif
