@import io.flotilla.console.schemas.Diff
@param Diff diff
@if(diff.isEmpty())<p class="muted">No difference.</p>@endif
<div class="diff mono">
  @for(Diff.Line line : diff.lines())
    @if(line.change() == Diff.Change.ADDED)<ins>${line.text()}</ins>@elseif(line.change() == Diff.Change.REMOVED)<del>${line.text()}</del>@else<span>${line.text()}</span>@endif
  @endfor
</div>
