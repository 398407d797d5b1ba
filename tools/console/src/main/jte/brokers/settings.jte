@import io.flotilla.broker.config.SettingScope
@import io.flotilla.client.admin.BrokerConfigs
@import io.flotilla.console.brokers.BrokerSettingsPages
@import io.flotilla.console.web.*
@param Visit visit
@param BrokerSettingsPages.Settings model
@template.brokers.frame(visit = visit, broker = model.broker(), content = @`
  @template.ui.missing(what = "the settings", part = model.settings())
  @if(!model.settings().isMissing())
    !{var paging = Paging.of(visit, model.settings().get());}
    <form class="toolbar" role="search" action="${visit.path()}">
      <input type="search" name="q" value="${visit.text("q")}" placeholder="Search by name" aria-label="Search by name">
    </form>
    <section class="card">
      @if(paging.total() == 0)
        @template.ui.empty(title = "No setting matches", content = @`Try a shorter search.`)
      @else
        <header><h2>Settings</h2><span class="muted"><code>flotilla cluster config set</code> changes those that need no restart.</span></header>
        <div class="table"><table class="cards">
          <thead><tr><th>Name</th><th>Value</th><th>Source</th><th>A change needs</th></tr></thead>
          <tbody>
          @for(BrokerConfigs.Setting setting : paging.items())
            <tr>
              <td class="wrap mono">${setting.name()}</td>
              <td class="wrap mono whole">@if(setting.secret())<span class="badge">hidden</span>@else${setting.value() == null ? "–" : setting.value()}@endif</td>
              <td data-label="Source"><span class="badge ${setting.source() == BrokerConfigs.Source.DEFAULT ? "" : "info"}">${BrokerSettingsPages.label(setting.source())}</span></td>
              <td data-label="A change needs" class="muted">${setting.changeable() && SettingScope.BROKER.takesEffect(setting.name()) ? "no restart" : "a restart"}</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = paging)
      @endif
    </section>
  @endif
`)
