@param String state
!{String tone = switch (state) { case "Stable" -> "ok"; case "Empty", "Dead" -> ""; default -> "warn"; };}
<span class="badge ${tone}">${state}</span>
