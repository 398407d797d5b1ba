<%-- A column heading that sets the parameter "sort" to its key, or to "-key" for descending order. Numbers start descending. --%>
@import io.flotilla.console.web.Visit
@param Visit visit
@param String key
@param String label
@param boolean number = false
!{String now = visit.text("sort"); boolean up = now.equals(key); boolean down = now.equals("-" + key);}
<th class="${number ? "num" : null}" aria-sort="${up ? "ascending" : down ? "descending" : null}">
  <a href="${visit.link("sort", up || (number && !down) ? "-" + key : key, "page", "")}">${label}</a>
</th>
