<%-- A form that changes something. console.js shows a failure inside it and keeps what was typed. --%>
@import gg.jte.Content
@import io.flotilla.console.web.Visit
@param Visit visit
@param String action
@param String submit
@param boolean danger = false
@param Content more = null
@param Content content
<form class="form" method="post" action="${action}">
  <input type="hidden" name="csrf" value="${visit.csrfToken()}">
  <fieldset disabled="${visit.readOnly()}">
    ${content}
    <div class="row"><button class="${danger ? "danger" : "primary"}">${submit}</button>
      ${more}
      @if(visit.readOnly())<span class="muted">This console is read-only.</span>@endif
    </div>
  </fieldset>
</form>
