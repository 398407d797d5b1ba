<%-- The list beside it says the same in words. --%>
@import io.flotilla.console.partition.RaftPicture
@param RaftPicture picture
<svg class="ring" viewBox="-100 -104 200 204" aria-hidden="true">
  <g>
    @for(RaftPicture.Node leader : picture.leader().stream().toList())
      @for(RaftPicture.Node node : picture.nodes())
        <line class="${node.look()} ${node.row().behind() > 0 ? "copying" : ""}" x1="${leader.x()}" y1="${leader.y()}" x2="${node.x()}" y2="${node.y()}"></line>
      @endfor
    @endfor
  </g>
  @for(RaftPicture.Node node : picture.nodes())
    <g class="${node.look()}" transform="translate(${node.x()} ${node.y()})">
      <circle class="halo" r="30"></circle>
      <circle r="23"></circle>
      <text y="6">${node.row().broker()}</text>
    </g>
  @endfor
</svg>
