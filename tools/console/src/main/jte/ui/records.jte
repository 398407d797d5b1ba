<%-- A text, with a link to records of a topic for a user who may read that topic. --%>
@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.console.web.Visit
@param Visit visit
@param String topic
@param String href
@param String label
@param String title = null
@if(visit.may().onListedTopic(Operation.READ, topic))<a href="${href}" title="${title}">${label}</a>@else${label}@endif