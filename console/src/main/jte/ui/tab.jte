@import io.flotilla.console.web.Visit
@param Visit visit
@param String href
@param String label
<a href="${href}" aria-current="${visit.path().equals(href) ? "page" : null}">${label}</a>
