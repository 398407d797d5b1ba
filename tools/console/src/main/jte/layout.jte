@import io.flotilla.broker.security.acl.Operation
@import gg.jte.Content
@import io.flotilla.console.web.Visit
@param Visit visit
@param String title
@param String section = ""
@param Content head = null
@param Content content
!{var cluster = visit.cluster().orElse(null);}
<!DOCTYPE html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>${title}${cluster == null ? "" : " · " + cluster.name()} · Flotilla</title>
  <link rel="icon" href="/assets/logo.svg">
  <link rel="stylesheet" href="/assets/console.css">
  <script src="/assets/theme.js"></script>
  <script type="module" src="/assets/console.js"></script>
  ${head}
</head>
<body>
<a class="skip" href="#main">Skip to content</a>
<header class="top">
  @if(cluster != null)<p id="cluster">Cluster <strong>${cluster.name()}</strong> at ${cluster.address()}</p>@endif
  <a class="brand" href="/"><img src="/assets/logo.svg" alt="" width="26" height="26">Flotilla</a>
  @if(!visit.lacksLogin())
    <nav aria-label="Sections">
      @for(String name : java.util.List.of("Overview", "Brokers", "Topics", "Schemas", "Groups", "Transactions", "Clients", "Mirrors", "Backups", "Access"))
        !{String path = switch (name) { case "Overview" -> "/"; case "Access" -> visit.may().onCluster(Operation.DESCRIBE) ? "/users" : "/quotas"; default -> "/" + name.toLowerCase(java.util.Locale.ROOT); };}
        @if(!name.matches("Overview|Brokers|Clients|Mirrors") || visit.may().onCluster(Operation.DESCRIBE))
          <a href="${path}" aria-current="${name.equals(section) ? "page" : null}">${name}</a>
        @endif
      @endfor
    </nav>
  @endif
  <div class="tools">
    @if(visit.readOnly())<span class="badge">Read-only</span>@endif
    <button type="button" class="quiet" id="pause" aria-pressed="false" title="Pause or resume live updates" hidden>Live</button>
    <button type="button" class="quiet" id="theme" aria-label="Switch between light and dark" title="Light or dark">
      <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><circle cx="8" cy="8" r="6.5" fill="none" stroke="currentColor" stroke-width="1.5"></circle><path d="M8 1.5a6.5 6.5 0 0 1 0 13z" fill="currentColor"></path></svg>
    </button>
    @if(!visit.user().isEmpty())
      <form method="post" action="/logout">
        <input type="hidden" name="csrf" value="${visit.csrfToken()}">
        <a class="user" href="/account" title="Your account and groups">${visit.user()}</a> <button class="quiet">Log out</button>
      </form>
    @endif
  </div>
</header>
<main id="main">
  <p class="notice warn" id="stale" role="alert" hidden></p>
  <div id="incomplete">@if(!visit.missingParts().isEmpty())<p class="notice warn">${String.join(" ", visit.missingParts())}</p>@endif</div>
  @for(String notice : visit.takeNotice().stream().toList())
    <p class="notice ok" id="notice" role="status">${notice}</p>
  @endfor
  ${content}
</main>
</body>
</html>
