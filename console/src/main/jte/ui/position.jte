<%-- The field "at" of Positions. It follows the choice of a position, and shows only for an offset or a time. --%>
@import io.flotilla.console.web.Visit
@param Visit visit
<label class="at"><span><span class="at-offset">Offset</span><span class="at-time">Time (UTC), or an age such as 15m</span></span>
  <input name="at" value="${visit.text("at")}" autocomplete="off">
</label>
