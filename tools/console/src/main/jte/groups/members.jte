@import io.flotilla.client.groups.Group
@import io.flotilla.console.groups.GroupPages
@import io.flotilla.console.web.*
@param Visit visit
@param Group model
!{Paging<Group.Member> paging = Paging.of(visit, model.members());}
@template.groups.frame(visit = visit, group = model, content = @`
  <section class="card" id="members" data-live="3000">
    @if(paging.total() > 0)
      <div class="table"><table>
        <thead><tr><th>Client id</th><th class="wide-only">Host</th><th class="wide-only">Member id</th><th>Partitions</th></tr></thead>
        <tbody>
        @for(Group.Member member : paging.items())
          <tr>
            <td class="wrap"><bdi>${member.clientId()}</bdi> @if(member.instanceId() != null)<span class="muted">instance <bdi>${member.instanceId()}</bdi></span>@endif</td>
            <td class="wide-only">${GroupPages.host(member)}</td>
            <td class="wrap wide-only mono muted">${member.id()}</td>
            <td class="wrap">
              @template.ui.partitions(visit = visit, partitions = member.assignment())
              @for(Group.Warmup warmup : member.warmups())
                <div class="muted">warms up task <bdi>${warmup.task()}</bdi>@if(warmup.lag() != null), ${Formats.number(warmup.lag())} behind@endif</div>
              @endfor
            </td>
          </tr>
        @endfor
        </tbody>
      </table></div>
      @template.ui.pager(visit = visit, paging = paging)
    @else
      @template.ui.empty(title = "No members", content = @`Start a client with this group id, and it appears here.`)
    @endif
  </section>
`)
