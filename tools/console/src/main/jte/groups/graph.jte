<%-- The list below it says the same in words, with the full names. --%>
@import io.flotilla.console.groups.TopologyPicture
@import java.util.Locale
@param TopologyPicture picture
<div class="graph">
  <svg class="${picture.shrinks() ? "shrinks" : null}" width="${picture.width()}" height="${picture.height()}" viewBox="0 0 ${picture.width()} ${picture.height()}" aria-hidden="true">
    @for(String edge : picture.edges())<path d="${edge}" marker-end="url(#arrow)"></path>@endfor
    @for(TopologyPicture.Box box : picture.boxes())
      <svg class="${box.node().kind().name().toLowerCase(Locale.ROOT)}" x="${box.x()}" y="${box.y()}" width="${TopologyPicture.BOX_WIDTH}" height="${box.height()}">
        <title>${box.node().name()}</title>
        <rect x="1" y="1" width="${TopologyPicture.BOX_WIDTH - 2}" height="${box.height() - 2}" rx="7"></rect>
        @for(int line = 0; line < box.lines().size(); line++)
          <text class="${line > 0 ? "uses" : null}" x="50%" y="${19 + line * TopologyPicture.LINE_HEIGHT}">${box.lines().get(line)}</text>
        @endfor
      </svg>
    @endfor
  </svg>
</div>
