@import io.flotilla.console.partition.RaftPicture
@import io.flotilla.console.web.Formats
@param RaftPicture picture
<div class="logs">
  @for(RaftPicture.Node node : picture.nodes())
    !{var row = node.row();}
    <div class="${node.look()}">
      <p class="row">
        <strong>Broker ${row.broker()}</strong>
        <span class="badge">${row.role()}</span>
        @if(row.behind() > 0)<span>${Formats.number(row.behind())} behind</span>@endif
        <span class="muted push">
          @if(node.answers())
            term ${row.term()} · committed ${Formats.known(row.commitIndex())} · synced ${Formats.known(row.syncedIndex())} · written ${Formats.known(row.lastIndex())}
          @else
            ${row.matchIndex() > 0 ? "had synced " + Formats.number(row.matchIndex()) : "its log is unknown"}
            @if(row.silentMs() > 0)· silent for ${io.flotilla.wire.text.Amounts.duration(java.time.Duration.ofMillis(row.silentMs()))}@endif
          @endif
        </span>
      </p>
      <svg class="log" aria-hidden="true">
        <rect class="written" height="100%" width="${picture.reach(node.answers() ? row.lastIndex() : row.matchIndex())}"></rect>
        <rect class="synced" height="100%" width="${picture.reach(row.syncedIndex())}"></rect>
        <rect class="committed" height="100%" width="${picture.reach(Math.min(row.commitIndex(), row.lastIndex()))}"></rect>
        @for(long tick : picture.ticks())
          <line x1="${picture.reach(picture.head() - tick)}" x2="${picture.reach(picture.head() - tick)}" y2="100%"></line>
        @endfor
      </svg>
    </div>
  @endfor
  <svg class="axis" aria-hidden="true">
    @for(long tick : picture.ticks())<text x="${picture.reach(picture.head() - tick)}" y="10">${RaftPicture.label(tick)}</text>@endfor
    <text class="newest" x="100%" y="10">newest</text>
    <text class="newest" x="100%" y="28">log entries behind the newest, on a logarithmic scale</text>
  </svg>
</div>
