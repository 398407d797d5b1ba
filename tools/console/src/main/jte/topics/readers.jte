@import io.flotilla.client.groups.GroupSummary
@import io.flotilla.console.topics.TopicPage
@import io.flotilla.console.web.*
@param TopicPage.Readers readers
@if(!readers.complete())
  <p class="notice warn">Some groups may be missing, because not every coordinator answered.</p>
@endif
@if(readers.groups().isEmpty())
  <p class="body muted">None yet. A group appears here once it has a member or a committed offset in this topic.</p>
@else
  <div class="table"><table>
    <thead><tr><th>Group</th><th class="wide-only">Type</th><th>State</th><th class="num wide-only">Members</th><th class="num">Lag in this topic</th></tr></thead>
    <tbody>
    @for(GroupSummary group : readers.groups())
      <tr>
        <td class="wrap"><a href="${Links.group(group.id())}">${group.id()}</a></td>
        <td class="wide-only">${group.type().toString()}</td>
        <td>${group.state()}</td>
        <td class="num wide-only">${Formats.number(group.members().size())}</td>
        <td class="num">${Formats.number(group.lag())}</td>
      </tr>
    @endfor
    </tbody>
  </table></div>
  @if(readers.total() > readers.groups().size())
    <p class="pager muted">These are the ${readers.groups().size()} with the most lag, of ${Formats.number(readers.total())}.</p>
  @endif
@endif
