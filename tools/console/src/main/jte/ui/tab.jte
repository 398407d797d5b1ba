<%-- A tab. With "nested", it also stands for the pages below its path. --%>
@import io.flotilla.console.web.Visit
@param Visit visit
@param String href
@param String label
@param boolean nested = false
!{boolean current = visit.path().equals(href) || href.startsWith(visit.path() + "?") || (nested && visit.path().startsWith(href + "/"));}
<a href="${href}" aria-current="${current ? "page" : null}">${label}</a>
