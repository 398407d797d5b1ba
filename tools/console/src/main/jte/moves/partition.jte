@import io.flotilla.console.moves.PartitionMove
@import io.flotilla.console.web.*
@param Visit visit
@param PartitionMove.Model model
!{String page = Links.partition(model.name().toString()); String name = model.name().toString();}
@template.layout(visit = visit, title = "Move " + name, section = "Topics", content = @`
  <p class="crumbs"><a href="/topics">Topics</a> / <a href="${Links.topic(model.name().topic())}">${model.name().topic()}</a> / <a href="${page}">Partition ${model.name().partition()}</a></p>
  <div class="heading"><h1>Move replicas</h1></div>
  <div class="stack narrow">
    @if(model.moving() != null)
      <section class="card">
        <header><h2>This partition is moving</h2><a href="/moves">Progress</a></header>
        @template.ui.form(visit = visit, action = page + "/move/cancel", submit = "Cancel the move", danger = true, content = @`
          <p>If you cancel, it stays on brokers ${Formats.list(model.original())}.
            @if(!model.moving().adding().isEmpty())Unfinished replicas are deleted (broker ${Formats.list(model.moving().adding())}).@endif</p>
        `)
      </section>
    @else
      <section class="card">
        <form class="form" method="get" action="${page}/move">
          <label>Brokers
            <input name="to" value="${visit.text("to").isBlank() ? Formats.list(model.original()) : visit.text("to")}" autocomplete="off" required>
            <small>All that will have a replica, the preferred leader first. Now: ${Formats.list(model.original())}.
              The cluster has ${Formats.list(model.brokers().stream().map(broker -> broker.id() + (broker.alive() ? "" : " (down)")).toList())}.</small>
          </label>
          <div class="row"><button class="${model.preview() == null ? "primary" : null}">Preview</button></div>
        </form>
      </section>
      @if(model.preview() != null && model.preview().failed())
        <p class="notice bad" role="alert">${model.preview().problem()}</p>
      @elseif(model.preview() != null)
        !{PartitionMove.Preview preview = model.preview().get(); boolean resizes = preview.target().size() != preview.current().size();}
        <section class="card">
          <header><h2>Preview</h2></header>
          @template.ui.form(visit = visit, action = page + "/move", submit = "Start the move", danger = resizes, content = @`
            <input type="hidden" name="to" value="${Formats.list(preview.target())}">
            @if(!preview.obstacle().isEmpty())<p class="notice bad" role="alert">${preview.obstacle()}</p><p>Only then:</p>@endif
            <ul>
              @for(int broker : preview.adding())<li>Broker ${broker} gets a replica, and copies ${model.partition().bytes() == null ? "the log" : Formats.bytes(model.partition().bytes())}.</li>@endfor
              @for(int broker : preview.removing())<li>Broker ${broker} deletes its replica at the end.</li>@endfor
              <li>Broker ${preview.target().get(0)} is the preferred leader.</li>
              @if(preview.obstacle().isEmpty())<li>The partition stays available.</li>@endif
              <li>The balancer leaves the partition where you put it.</li>
            </ul>
            @for(int broker : preview.down())<p class="notice warn">Broker ${broker} is down. The move may wait until it is back.</p>@endfor
            @if(resizes)
              <p class="notice warn">The number of replicas changes from ${preview.current().size()} to ${preview.target().size()}.</p>
              @template.ui.confirm(name = name)
            @endif
          `)
        </section>
      @endif
    @endif
  </div>
`)
