<%-- One side of the picture of who uses a topic. The lines only repeat the rates, so screen readers skip them. --%>
@import io.flotilla.console.topics.UsagePicture
@import io.flotilla.console.web.Links
@import java.util.List
@param UsagePicture picture
@param boolean writers
!{List<UsagePicture.Box> boxes = writers ? picture.writers() : picture.readers();}
<div class="side ${writers ? "writers" : "readers"}">
  <h3>${writers ? "Writers" : "Readers"}</h3>
  @if(boxes.isEmpty())
    <p class="muted">${writers ? "No writer seen" : "No reader seen"}</p>
  @else
    <ul>
      @for(UsagePicture.Box box : boxes)
        <li class="${!box.problem().isEmpty() ? "warn" : box.current() ? null : "idle"}">
          <strong title="${box.name()}">@if(box.group() == null)<bdi>${box.name()}</bdi>@else<a href="${Links.group(box.group())}"><bdi>${box.name()}</bdi></a>@endif</strong>
          <span>${box.activity()}</span>
          <small title="${box.detail()}"><bdi>${box.detail()}</bdi></small>
        </li>
      @endfor
    </ul>
    <svg viewBox="0 0 100 ${boxes.size() * UsagePicture.ROW_HEIGHT}" height="${boxes.size() * UsagePicture.ROW_HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
      @for(int row = 0; row < boxes.size(); row++)
        <path class="${boxes.get(row).bytesPerSecond() == 0 ? "idle" : null}" d="${UsagePicture.line(row, boxes.size())}" stroke-width="${picture.lineWidth(boxes.get(row))}"></path>
      @endfor
    </svg>
  @endif
</div>
