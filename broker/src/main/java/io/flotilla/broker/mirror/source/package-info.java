/** A non-blocking Kafka client with which a broker reads the source cluster of a mirror link. Start at {@link io.flotilla.broker.mirror.source.SourceCluster}. */
@NullMarked
package io.flotilla.broker.mirror.source;

import org.jspecify.annotations.NullMarked;
