@import io.flotilla.console.schemas.SchemaPages
@import io.flotilla.console.web.*
@param Visit visit
@param SchemaPages.Overview model
@template.layout(visit = visit, title = "Schemas", section = "Schemas", content = @`
  <div class="heading">
    <h1>Schemas</h1>
    @if(model.mayRegister() && !visit.readOnly())<a class="button primary push" href="/new-schema">New subject</a>@endif
  </div>
  @if(model.on())
    <form class="toolbar" method="get" action="/schemas">
      <label>Search <input type="search" name="q" value="${visit.text("q")}" placeholder="Part of a subject's name"></label>
      <button>Show</button>
    </form>
  @endif
  <section class="card">
    @if(!model.on())
      @template.ui.empty(title = "No schema registry", content = @`
        Turn it on with <code>flotilla cluster start --schema-registry</code> or <code>schema.registry.listener</code>,
        or name an outside one in <code>console.schema.registry.url</code>.
      `)
    @elseif(model.rows().total() == 0)
      @template.ui.empty(title = visit.text("q").isEmpty() ? "No subjects yet" : "No match", content = @`
        Serializers register their schemas here, and so does <code>flotilla schema register</code>. You see those that you may read.
      `)
    @else
      <div class="table"><table>
        <thead><tr><th>Subject</th><th>Format</th><th class="num">Newest version</th><th class="num">Id</th></tr></thead>
        <tbody>
          @for(SchemaPages.Row row : model.rows().items())
            <tr>
              <td class="wrap"><a href="${SchemaPages.link(row.subject())}">${row.subject()}</a></td>
              @if(row.newest() == null)
                <td>–</td><td class="num">–</td><td class="num">–</td>
              @else
                <td>${SchemaPages.label(row.newest().schema().type())}</td><td class="num">${row.newest().version()}</td><td class="num">${row.newest().id()}</td>
              @endif
            </tr>
          @endfor
        </tbody>
      </table></div>
      @template.ui.pager(visit = visit, paging = model.rows())
    @endif
  </section>
`)
