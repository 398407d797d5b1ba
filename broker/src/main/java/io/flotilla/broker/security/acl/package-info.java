/** Access control lists, and the decisions that follow from them, as Kafka's StandardAuthorizer makes them. */
@NullMarked
package io.flotilla.broker.security.acl;

import org.jspecify.annotations.NullMarked;
