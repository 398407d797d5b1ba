<%-- Says why a part of the page is missing, if it is. --%>
@import io.flotilla.console.web.Part
@param String what
@param Part<?> part
@if(part.isMissing())
  <p class="notice ${part.denied() ? "info" : "warn"}">
    <strong>${part.denied() ? "You may not see" : "Could not read"} ${what}.</strong>
    @template.ui.prose(text = part.problem())
  </p>
@endif
