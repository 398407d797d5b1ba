<%-- The schema that a key or value names, if any. --%>
@import io.flotilla.client.records.Excerpt
@import io.flotilla.console.schemas.SchemaPages
@import io.flotilla.console.schemas.UnencodedMarker
@param Excerpt bytes
@if(UnencodedMarker.isMarked(bytes))
  <p class="schema muted"><span class="badge warn">Not encoded</span>
    The topic has the subject <a href="${SchemaPages.link(bytes.schema().subject())}">${bytes.schema().subject()}</a>, but these bytes name no schema. The registry's deserializers fail on them.</p>
@elseif(bytes != null && bytes.schema() != null && !(bytes.schema().id().isEmpty() && bytes.schema().subject() == null && bytes.isDecoded()))
  !{var schema = bytes.schema();}
  <p class="schema muted">
    @if(!schema.id().isEmpty())Schema ${schema.id()}@elseif(schema.subject() != null)No schema id@endif@if(schema.subject() != null) · <a href="${SchemaPages.link(schema.subject(), schema.version())}">${schema.subject()}, version ${schema.version()}</a>@endif
    @if(schema.problem() != null)<span class="badge warn">Not decoded</span> ${schema.problem()}@endif
    @if(schema.ambiguity() != null)<span class="badge warn">Ambiguous</span> ${schema.ambiguity()}@endif
  </p>
@endif
