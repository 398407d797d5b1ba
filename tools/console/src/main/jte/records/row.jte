<%-- One line of the table, which expands to the record. --%>
@import io.flotilla.client.records.Found
@import io.flotilla.client.records.Outcome
@import io.flotilla.console.records.Rendering
@import io.flotilla.console.schemas.UnencodedMarker
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param Found found
@param Rendering rendering
@param List<String> columns
@param boolean republish
!{Outcome outcome = found instanceof Found.Preview known ? known.outcome() : Outcome.COMMITTED;}
<li id="r${found.partition()}-${found.offset()}" data-outcome="${outcome.name()}"><details>
  <summary class="line">
    <span class="place"><span class="hidden-label">Partition and offset </span><span class="muted">${found.partition()} ·</span> ${Formats.number(found.offset())}</span>
    <span class="when muted">@template.records.time(millis = found.timestamp(), style = "short")</span>
    @if(found instanceof Found.Preview record)
      <span class="key mono">@if(record.key() != null)<span class="hidden-label">Key </span>${rendering.line(record.key())}@endif</span>
      !{var badges = @`
        @template.records.outcome(outcome = outcome)
        @if(UnencodedMarker.isMarked(record.key()))<span class="badge warn">Key not encoded</span>@endif
        @if(UnencodedMarker.isMarked(record.value()))<span class="badge warn">Not encoded</span>@endif
        @if(!record.isSearchable())<span class="badge info">Too many headers to search</span>@endif
        @if(record.value() == null)<span class="badge">Tombstone</span>@endif
      `;}
      @if(columns.isEmpty())
        <span class="value mono">${badges}@if(record.value() != null)<span class="hidden-label">Value </span><bdi>${rendering.line(record.value())}</bdi>@endif</span>
      @else
        <span class="value cells mono">
          @for(int i = 0; i < columns.size(); i++)
            !{String cell = record.cells().get(i);}
            <span title="${cell}">@if(i == 0)${badges}@endif@if(!cell.isEmpty())<span class="hidden-label">${columns.get(i)} </span><bdi>${cell}</bdi>@endif</span>
          @endfor
        </span>
      @endif
    @else
      <span class="key"></span><span class="value"><span class="badge info">Too large to show</span></span>
    @endif
  </summary>
  <div class="expanded">@template.records.record(visit = visit, found = found, rendering = rendering, republish = republish)</div>
</details></li>
