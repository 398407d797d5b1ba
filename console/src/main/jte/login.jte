@import io.flotilla.console.web.Visit
@param Visit visit
@param String model
@template.layout(visit = visit, title = "Log in", section = "Login", content = @`
  <form class="card form login" method="post" action="/login">
    <h1>Log in</h1>
    <p class="muted">Use your Kafka user. The console shows and changes only what that user may.</p>
    <input type="hidden" name="csrf" value="${visit.csrfToken()}">
    <input type="hidden" name="next" value="${model}">
    <label>User name <input name="user" autocomplete="username" autocapitalize="off" required autofocus></label>
    <label>Password <input name="password" type="password" autocomplete="current-password" required></label>
    <button class="primary">Log in</button>
  </form>
`)
