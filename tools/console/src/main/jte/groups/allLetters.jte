@import io.flotilla.client.admin.KeptJobs
@import io.flotilla.console.groups.DeadLettersPage
@import io.flotilla.console.web.*
@param Visit visit
@param DeadLettersPage.Overview model
@template.layout(visit = visit, title = "Dead letters", section = "Groups", content = @`
  <p class="crumbs"><a href="/groups">Groups</a></p>
  <div class="heading"><h1>Dead letters</h1></div>
  <section class="card" id="letters" data-live="3000">
    @if(model.rows().total() > 0)
      <header><h2>${Formats.count(model.letters(), "failed job")}</h2><span class="muted">in built-in topics</span></header>
      <div class="table"><table>
        <thead><tr><th>Group</th><th>Topic</th><th class="wide-only">Cause</th><th class="num">Letters</th></tr></thead>
        <tbody>
        @for(KeptJobs jobs : model.rows().items())
          <tr>
            <td class="wrap"><a href="${Links.deadLetters(jobs.group())}">${jobs.group()}</a>@if(model.deleted().contains(jobs)) <span class="badge">Deleted</span>@endif</td>
            <td class="wrap"><a href="${Links.topic(jobs.topic())}">${jobs.topic()}</a></td>
            <td class="wide-only">${jobs.rejected() ? "Rejected" : "Out of deliveries"}</td>
            <td class="num">${Formats.number(jobs.count())}</td>
          </tr>
        @endfor
        </tbody>
      </table></div>
      @template.ui.pager(visit = visit, paging = model.rows())
    @else
      @template.ui.empty(title = "No dead letters", content = @`Failed jobs appear here until you redrive or discard them. The letters in a named dead-letter topic appear only on their group's page.`)
    @endif
  </section>
`)
