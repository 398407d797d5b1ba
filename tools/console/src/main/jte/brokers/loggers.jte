@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.brokers.BrokerSettingsPages
@import io.flotilla.console.web.*
@param Visit visit
@param BrokerSettingsPages.Loggers model
@template.brokers.frame(visit = visit, broker = model.broker(), content = @`
  @template.ui.missing(what = "the log levels", part = model.levels())
  @if(!model.levels().isMissing())
    !{var levels = model.levels().get(); var paging = Paging.of(visit, levels.shown());}
    <form class="toolbar" role="search" action="${visit.path()}">
      <input type="search" name="q" value="${visit.text("q")}" placeholder="Search all loggers" aria-label="Search all loggers">
    </form>
    <div class="columns">
      <section class="card">
        @if(paging.total() == 0)
          @template.ui.empty(title = "No logger matches", content = @`A logger is <code>root</code>, or a package or class that the broker has loaded.`)
        @else
          <header><h2>Loggers</h2>@if(visit.text("q").isBlank())<span class="muted">All others have the level of their parent.</span>@endif</header>
          <div class="table"><table>
            <thead><tr><th>Logger</th><th>Level</th></tr></thead>
            <tbody>
            @for(var logger : paging.items())
              <tr><td class="wrap mono">${logger.name()}</td><td><span class="badge">${logger.level()}</span></td></tr>
            @endfor
            </tbody>
          </table></div>
          @template.ui.pager(visit = visit, paging = paging)
        @endif
      </section>
      @if(!visit.readOnly() && visit.may().onCluster(Operation.ALTER_CONFIGS))
        <section class="card">
          <header><h2>Change a level</h2><span class="muted">until the broker restarts</span></header>
          @template.ui.form(visit = visit, action = Links.broker(model.broker()) + "/loggers", submit = "Set level", content = @`
            <label>Logger <input name="logger" list="loggers" placeholder="io.flotilla.broker.dispatch" autocomplete="off" autocapitalize="off" spellcheck="false" required></label>
            <datalist id="loggers">@for(String name : levels.names())<option value="${name}"></option>@endfor</datalist>
            <label>Level
              <select name="level">
                @for(String level : java.util.List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR"))<option selected="${level.equals("DEBUG")}">${level}</option>@endfor
                <option value="parent">That of its parent</option>
              </select>
            </label>
          `)
        </section>
      @endif
    </div>
  @endif
`)
