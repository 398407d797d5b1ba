<%-- Links to the first few of some topics. --%>
@import io.flotilla.console.web.*
@import java.util.List
@param List<String> names
!{int shown = Math.min(3, names.size());}
@for(int i = 0; i < shown; i++)<a href="${Links.topic(names.get(i))}">${names.get(i)}</a>${i + 1 < shown ? ", " : ""}@endfor
@if(names.size() > shown)<span class="muted">and ${Formats.number(names.size() - shown)} more</span>@elseif(shown == 0)<span class="muted">–</span>@endif
