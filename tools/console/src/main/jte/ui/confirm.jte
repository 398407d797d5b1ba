<%-- The field that Visit.requireConfirmation checks. --%>
@param String name
<label><span>Type <code>${name}</code> to confirm</span>
  <input name="confirm" data-confirm="${io.flotilla.console.web.VisibleText.of(name)}" autocomplete="off" autocapitalize="off" spellcheck="false" required>
</label>
