@import io.flotilla.client.mirror.*
@import io.flotilla.console.mirrors.MirrorsPage
@import io.flotilla.console.web.*
@param Visit visit
@param MirrorLink link
!{Paging<MirrorTopic> paging = Paging.of(visit, link.topics()); var troubles = link.troubles();}
<section class="card">
  <header>
    <h2>${link.name()} <span class="badge ${MirrorsPage.tone(link)}">${link.state()}</span></h2>
    <span class="muted">
      From cluster <span class="mono">${link.sourceClusterId()}</span>
      @if(!link.deleted()) · topics <code>${link.topicPattern()}</code>@endif
      @if(link.groupPattern() != null) · groups <code>${link.groupPattern()}</code>@endif
      @if(link.acls()) · ACLs@endif
      @if(link.bytesPerSecond() != null) · ${Formats.bytes(link.bytesPerSecond())}/s per broker@endif
      @if(link.lastSyncMs() != null) · synced ${MirrorsPage.ago(link.lastSyncMs())}@endif
    </span>
  </header>
  @if(link.problem() != null)<p class="notice warn">@template.ui.prose(text = Formats.sentence(link.problem()))</p>@endif
  @if(link.followed())
    <p class="notice ${link.returnProblem().isPresent() ? "warn" : "info"}">@template.ui.prose(text = Formats.sentence(link.trial().orElseThrow()))</p>
  @endif
  @for(MirrorLink.Trouble trouble : troubles.stream().limit(MirrorsPage.MAX_LISTED).toList())
    <p class="notice ${MirrorsPage.tone(trouble.state())}">
      @template.ui.partitions(visit = visit, partitions = trouble.partitions())
      @template.ui.prose(text = trouble.text())
    </p>
  @endfor
  @for(String warning : link.warnings().stream().limit(MirrorsPage.MAX_LISTED).toList())
    <p class="notice warn">@template.ui.prose(text = Formats.sentence(warning))</p>
  @endfor
  @for(var wait : link.waits().stream().limit(MirrorsPage.MAX_LISTED).toList())
    <p class="notice info">Promotion of ${wait.name()}: ${wait.reason()}</p>
  @endfor
  !{var failover = FailoverCost.of(link).describe(System.currentTimeMillis());}
  @if(!failover.isEmpty())<p class="notice info">@template.ui.prose(text = String.join(" ", failover))</p>@endif
  @if(paging.total() > 0)
    <div class="table"><table>
      <thead><tr>
        <th>Topic</th><th>State</th><th>Stage</th><th class="wide-only">Copied</th>
        <th class="num">Lag</th><th class="num">Behind</th><th class="num wide-only">Source seen</th>
      </tr></thead>
      <tbody>
      @for(MirrorTopic topic : paging.items())
        <tr>
          <td class="wrap"><a href="${Links.topic(topic.name())}">${topic.name()}</a></td>
          <td>
            <span class="badge ${MirrorsPage.tone(topic.state())}">${topic.state().label()}</span>
            @if(topic.skippedOffsets() > 0)<span class="badge warn">${Formats.count(topic.skippedOffsets(), "offset")} lost</span>@endif
          </td>
          <td>${topic.stage().label()}</td>
          <td class="wide-only">
            @if(topic.percentCopied() == null)–@else
              <progress aria-label="Copied" max="100" value="${topic.percentCopied()}"></progress>
              <span class="muted">${topic.percentCopied()}%</span>
            @endif
          </td>
          <td class="num">${Formats.number(topic.lag())}</td>
          <td class="num">${MirrorsPage.duration(topic.lagMs())}</td>
          <td class="num wide-only">${MirrorsPage.ago(topic.sourceSeenMs())}</td>
        </tr>
      @endfor
      </tbody>
    </table></div>
    @template.ui.pager(visit = visit, paging = paging)
  @else
    <p class="notice">This link has no mirror topics yet.</p>
  @endif
</section>
@if(!link.omissions().isEmpty())
  <section class="card">
    <header><h2>Not copied by ${link.name()}</h2></header>
    <div class="table"><table class="cards">
      <thead><tr><th>Kind</th><th>Name</th><th>Reason</th></tr></thead>
      <tbody>
      @for(var notice : link.omissions().stream().limit(MirrorsPage.MAX_LISTED).toList())
        <tr><td>${notice.kind()}</td><td class="wrap" data-label="Name">${notice.name()}</td><td class="wrap" data-label="Reason">${notice.reason()}</td></tr>
      @endfor
      </tbody>
    </table></div>
  </section>
@endif
@if(Math.max(troubles.size(), link.omissions().size()) > MirrorsPage.MAX_LISTED)
  <p class="muted"><code>flotilla mirror status --json</code> lists all problems and notices.</p>
@endif
