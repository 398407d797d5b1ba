<%-- The schema that a key or value names, if any. --%>
@import io.flotilla.client.records.Excerpt
@import io.flotilla.console.schemas.SchemaPages
@param Excerpt bytes
@if(bytes != null && bytes.schema() != null && !(bytes.schema().id().isEmpty() && bytes.isDecoded()))
  !{var schema = bytes.schema();}
  <p class="schema muted">
    @if(!schema.id().isEmpty())Schema ${schema.id()}@endif@if(schema.subject() != null) · <a href="${SchemaPages.link(schema.subject(), schema.version())}">${schema.subject()}, version ${schema.version()}</a>@endif
    @if(schema.problem() != null)<span class="badge warn">Not decoded</span> ${schema.problem()}@endif
    @if(schema.ambiguity() != null)<span class="badge warn">Ambiguous</span> ${schema.ambiguity()}@endif
  </p>
@endif
