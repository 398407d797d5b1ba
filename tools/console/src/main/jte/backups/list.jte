@import io.flotilla.wire.text.Amounts
@import io.flotilla.client.backup.*
@import io.flotilla.console.backups.BackupsPage
@import io.flotilla.console.web.*
@import java.time.Duration
@param Visit visit
@param Part<ClusterBackup> model
@template.layout(visit = visit, title = "Backups", section = "Backups", content = @`
  <div class="heading"><h1>Backups</h1></div>
  <div class="stack" id="backups" data-live="${model.denied() ? null : "5000"}">
    @template.ui.missing(what = "the backup", part = model)
    @if(!model.isMissing() && !model.get().hasStore())
      <section class="card">@template.ui.empty(title = "No backup", content = @`${ClusterBackup.NO_STORE}`)</section>
    @elseif(!model.isMissing())
      !{ClusterBackup backup = model.get(); Paging<TopicBackup> paging = Paging.of(visit, backup.topics());}
      @for(String problem : backup.brokerProblems())
        <p class="notice warn">${Formats.sentence(problem)}</p>
      @endfor
      <dl class="stats">
        <div><dt>Definitions, ACLs, settings</dt><dd>${ClusterBackup.describe(backup.clusterLagMs())}</dd></div>
        <div><dt>Groups' progress</dt><dd>${ClusterBackup.describe(backup.groupsLagMs())}</dd></div>
        @if(backup.describeCut().isPresent())
          <div><dt>Transactions</dt><dd>${backup.describeCut().orElseThrow()}</dd></div>
        @endif
        <div><dt>Users</dt><dd>${backup.savesUsers() ? ClusterBackup.describe(backup.clusterLagMs()) : "not saved"}</dd></div>
        <div><dt>Topics with a backup</dt><dd>${backup.savedTopics().size()} of ${paging.total()}</dd></div>
      </dl>
      <section class="card">
        <div class="table"><table>
          <thead><tr><th>Topic</th><th>State</th><th class="num">Lag</th><th class="num wide-only">Unsaved offsets</th><th class="num wide-only">Stored</th></tr></thead>
          <tbody>
          @for(TopicBackup topic : paging.items())
            !{boolean known = !topic.reports().isEmpty();}
            <tr>
              <td class="wrap"><a href="${Links.topic(topic.name())}">${topic.name()}</a></td>
              <td class="wrap"><span class="badge ${BackupsPage.tone(topic.state())}">${topic.state().label()}</span> ${topic.problem().orElse("")}</td>
              <td class="num">${known ? Amounts.duration(Duration.ofMillis(topic.lagMs())) : "–"}</td>
              <td class="num wide-only">${known ? Formats.number(topic.unsavedOffsets()) : "–"}</td>
              <td class="num wide-only">${known ? Amounts.bytes(topic.storedBytes()) : "–"}</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = paging)
      </section>
      @if(!backup.undoable().isEmpty())
        <section class="card">
          <header><h2>Deletions that you can undo</h2></header>
          <div class="table"><table>
            <thead><tr><th>Topic</th><th>Cause</th><th>Until</th><th class="wide-only">Partly until</th></tr></thead>
            <tbody>
            @for(var deletion : backup.undoable())
              <tr>
                <td class="wrap">${deletion.topic()}</td>
                <td>${deletion.cause()}</td>
                <td>${Formats.time(deletion.untilMs())}</td>
                <td class="wide-only">${Formats.time(deletion.lastUntilMs())}</td>
              </tr>
            @endfor
            </tbody>
          </table></div>
        </section>
        <p class="muted"><code>flotilla topic restore TOPIC --as NAME --with-deleted</code> brings the records back in a new topic.</p>
      @endif
      <p class="muted">Set <code>backup.enable=true</code> on a topic to save its records. <code>flotilla backup verify</code> reads and checks the store.</p>
    @endif
  </div>
`)
