@import io.flotilla.client.topics.GrouplessReader
@import io.flotilla.console.web.*
@import java.util.List
@param List<GrouplessReader> readers
!{int shown = Math.min(readers.size(), 20);}
<section class="card">
  <header><h2>Readers without a group</h2><span class="muted">By their fetches in the last day</span></header>
  <div class="table"><table class="cards">
    <thead><tr><th>Reader</th><th>Reads</th><th>Last fetch</th><th class="num">Partitions</th><th class="num">Oldest unread</th><th class="num">Lag</th></tr></thead>
    <tbody>
    @for(GrouplessReader reader : readers.subList(0, shown))
      <tr>
        <td class="wrap"><bdi>${reader.label()}</bdi></td>
        <td data-label="Reads">${reader.regular() ? "regularly" : "briefly"}</td>
        <td data-label="Last fetch">${reader.lastFetch()}</td>
        <td data-label="Partitions" class="num">${Formats.number(reader.partitions())}</td>
        <td data-label="Oldest unread" class="num">${reader.oldestUnread()}</td>
        <td data-label="Lag" class="num">${Formats.number(reader.lag())}</td>
      </tr>
    @endfor
    </tbody>
  </table></div>
  @if(readers.size() > shown)<p class="pager muted">These are the first ${shown} of ${Formats.number(readers.size())}.</p>@endif
</section>
