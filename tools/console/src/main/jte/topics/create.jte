@import io.flotilla.console.web.*
@param Visit visit
@param String model
@template.layout(visit = visit, title = "Create a topic", section = "Topics", content = @`
  <p class="crumbs"><a href="/topics">Topics</a></p>
  <div class="heading"><h1>Create a topic</h1></div>
  <section class="card narrow">
    @template.ui.form(visit = visit, action = "/topics", submit = "Create", content = @`
      <label>Name
        <input name="name" value="${model}" maxlength="249" autocomplete="off" autocapitalize="off" spellcheck="false" required autofocus>
        <small>Letters, digits, dots, underscores and hyphens.</small>
      </label>
      <div class="fields">
        <label>Partitions <input name="partitions" type="number" min="1" placeholder="Cluster default"></label>
        <label>Replicas <input name="replicas" type="number" min="1" placeholder="Cluster default"></label>
      </div>
      <label>Settings
        <textarea name="settings" rows="3" spellcheck="false" placeholder="retention.ms=86400000"></textarea>
        <small>Optional. One NAME=VALUE on each line; you can change them later.</small>
      </label>
    `)
  </section>
`)
