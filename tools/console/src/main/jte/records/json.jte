<%-- Lines of JSON. Each is a block that keeps its spaces, so selecting them copies plain indented text. --%>
@import io.flotilla.console.records.JsonLine
@import java.util.List
@param List<JsonLine> lines
@for(JsonLine line : lines)
!{gg.jte.Content text = @`@for(var piece : line.pieces())@if(piece.kind().isEmpty())${piece.text()}@else<span class="${piece.kind()}">${piece.text()}</span>@endif@endfor`;}
@if(line.inside().isEmpty())<div>${text}</div>@else<details open><summary>${text}</summary>@template.records.json(lines = line.inside())</details>@endif
@endfor
