@import io.flotilla.client.groups.ProcessorGraph
@import io.flotilla.console.groups.GroupPages
@import io.flotilla.console.groups.TopologyPicture
@import io.flotilla.console.web.*
@param Visit visit
@param GroupPages.Topology model
!{Paging<ProcessorGraph.Part> paging = Paging.of(visit, model.graph().parts());}
@template.groups.frame(visit = visit, group = model.group(), content = @`
  @if(paging.total() > 0)
    <svg class="hidden-label" aria-hidden="true">
      <marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0L8 4L0 8Z"></path></marker>
    </svg>
    <div class="subtopologies">
      @for(ProcessorGraph.Part part : paging.items())
        !{TopologyPicture picture = TopologyPicture.of(part.nodes()).orElse(null);}
        <section class="card">
          <header><h2><bdi>${part.title()}</bdi></h2><span class="muted">${Formats.number((long) part.nodes().size())} ${part.nodes().size() == 1 ? "node" : "nodes"}</span></header>
          <div class="body">
            @if(picture != null)
              @template.groups.graph(picture = picture)
            @elseif(!part.nodes().isEmpty())
              <p class="muted">It is too large or too tangled to draw. The limit is ${TopologyPicture.MAX_NODES} nodes.</p>
            @endif
            <details open="${picture == null}">
              <summary>As text</summary>
              <ul>
                @for(ProcessorGraph.Node node : part.nodes())
                  <li>
                    <bdi class="mono">${node.name()}</bdi>
                    <div class="muted">
                      @if(!node.uses().isEmpty())${TopologyPicture.verb(node)} <bdi>${String.join(", ", node.uses())}</bdi>.@endif
                      @if(!node.successors().isEmpty())feeds <bdi>${String.join(", ", node.successors())}</bdi>.@endif
                    </div>
                  </li>
                @endfor
              </ul>
            </details>
          </div>
        </section>
      @endfor
    </div>
    @template.ui.pager(visit = visit, paging = paging)
  @elseif(model.graph().withheld())
    <section class="card">@template.ui.empty(title = "The topology is hidden", content = @`It names a topic that you may not describe.`)</section>
  @else
    <section class="card">@template.ui.empty(title = "No topology", content = @`Kafka Streams 4.4 or later describes its topology when it runs with <code>group.protocol=streams</code>.`)</section>
  @endif
`)
