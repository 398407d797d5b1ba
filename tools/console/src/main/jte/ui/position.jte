<%-- The field "at" of Positions. It follows the choice of a position, and shows only for an offset or a time. --%>
@import io.flotilla.console.web.Visit
@param Visit visit
!{String zone = visit.text("zone");}
<label class="at"><span><span class="at-offset">Offset</span><span class="at-time">Time (<span id="at-zone">${zone.isEmpty() ? "UTC" : zone}</span>), or an age such as 15m</span></span>
  <input name="at" value="${visit.text("at")}" autocomplete="off">
  <input type="hidden" name="zone" value="${zone}">
</label>
