@import io.flotilla.console.web.Visit
@import io.flotilla.wire.message.ExplainAccessResponse
@param Visit visit
@param ExplainAccessResponse model
@template.layout(visit = visit, title = "Your account", content = @`
  <div class="heading"><h1>Your account</h1></div>
  <div class="stack">
    <p>ACLs match you as <code>${model.principal()}</code> from ${model.host()}, and as each of your groups.</p>
    @if(model.groupsProblem() != null && !model.groups().isEmpty())
      <p class="notice warn">Your groups do not count yet: ${model.groupsProblem()}.</p>
    @endif
    @if(model.groupsUnknown())
      <p class="notice">Brokers read no groups from your token, so the denials of every group apply to you.</p>
    @endif
    <section class="card narrow">
      @if(model.groups().isEmpty())
        @template.ui.empty(title = "No groups", content = @`Groups come from the token of a single sign-on, if the brokers are set to read them.`)
      @else
        <div class="table"><table>
          <thead><tr><th>Groups in your current token</th></tr></thead>
          <tbody>
          @for(String group : model.groups())
            <tr><td class="wrap">Group:<bdi>${group}</bdi></td></tr>
          @endfor
          </tbody>
        </table></div>
      @endif
    </section>
  </div>
`)
