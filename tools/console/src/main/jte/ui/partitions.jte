<%-- Links to the first few of some partitions. --%>
@import io.flotilla.client.TopicPartition
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param List<TopicPartition> partitions
!{int shown = Math.min(8, partitions.size());}
@for(int i = 0; i < shown; i++)@template.ui.partition(visit = visit, partition = partitions.get(i))${i + 1 < shown ? ", " : ""}@endfor
@if(partitions.size() > shown)<span class="muted">and ${Formats.number(partitions.size() - shown)} more</span>@elseif(shown == 0)<span class="muted">–</span>@endif
