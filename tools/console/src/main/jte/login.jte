@import io.flotilla.console.web.LoginPage
@import io.flotilla.console.web.Visit
@param Visit visit
@param LoginPage model
@template.layout(visit = visit, title = "Log in", section = "Login", content = @`
  <form class="card form login" method="post" action="/login">
    <h1>Log in</h1>
    <p class="muted">The console shows and changes only what your Kafka user may.</p>
    <input type="hidden" name="csrf" value="${visit.csrfToken()}">
    <input type="hidden" name="next" value="${model.next()}">
    @if(model.singleSignOn())
      <a class="button primary" id="sso" href="${model.singleSignOnLink()}">Log in with single sign-on</a>
    @endif
    @if(model.password())
      <label>User name <input name="user" autocomplete="username" autocapitalize="off" required autofocus></label>
      <label>Password <input name="password" type="password" autocomplete="current-password" required></label>
      <button class="${model.singleSignOn() ? null : "primary"}">Log in</button>
    @elseif(!model.certificateUser().isEmpty())
      <p>Your certificate names the user <strong>${model.certificateUser()}</strong>.</p>
      <button class="primary">Log in</button>
    @endif
  </form>
`)
