<%-- A group's last rebalances, newest first. --%>
@import io.flotilla.client.groups.GroupHistory
@import io.flotilla.console.web.*
@param GroupHistory history
<section class="card">
  <header><h2>Recent rebalances</h2>
    <span class="muted">${history.count() == 0 ? "None" : Formats.number(history.count())} in the ${history.since(history.watchedSinceMs())} that the coordinator has watched</span>
  </header>
  @if(!history.rebalances().isEmpty())
    <div class="table"><table>
      <thead><tr><th>When</th><th>Why</th><th class="num wide-only">Members</th></tr></thead>
      <tbody>
      @for(int i = history.rebalances().size() - 1; i >= 0; i--)
        !{GroupHistory.Rebalance rebalance = history.rebalances().get(i);}
        <tr>
          <td>${history.since(rebalance.timeMs())} ago</td>
          <td class="wrap"><bdi>${rebalance.event()}</bdi>@if(!rebalance.reason().isEmpty())<div class="muted"><bdi>${rebalance.reason()}</bdi></div>@endif</td>
          <td class="num wide-only">${Formats.number(rebalance.members())}</td>
        </tr>
      @endfor
      </tbody>
    </table></div>
  @endif
</section>
