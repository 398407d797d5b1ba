<%-- Names a partition, with a link to its page for a user who may open that. --%>
@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.client.TopicPartition
@import io.flotilla.console.web.*
@param Visit visit
@param TopicPartition partition
@param String label = null
!{String text = label == null ? partition.toString() : label;}@if(visit.may().onCluster(Operation.DESCRIBE))<a href="${Links.partition(partition.topic(), partition.partition())}">${text}</a>@else${text}@endif