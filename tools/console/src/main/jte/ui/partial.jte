<%-- Says that a list lacks coordinators that have no leader. The layout names silent brokers. --%>
@import io.flotilla.client.topics.Partial
@import io.flotilla.console.web.*
@param String what
@param Partial<?> partial
@if(!partial.leaderless().isEmpty())
  <p class="notice warn">
    <strong>Some ${what} may be missing.</strong>
    <a href="${Links.topic(partial.leaderless().get(0).topic())}">${partial.leaderless().get(0).topic()}</a>, which stores them,
    has ${Formats.count(partial.leaderless().size(), "partition")} without a leader.
    The <a href="/">overview</a> shows what is down.
  </p>
@endif
