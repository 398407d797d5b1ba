package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.Property;
import org.jspecify.annotations.NullMarked;

/** The properties that say when a replica is in sync, when cached writes are synced, and which replication factors are allowed. */
@NullMarked
public final class ReplicationProperties {
    public static final Property<String> EVEN_FACTOR_POLICY = Property.oneOf(
                    "even.replication.factor.policy", "accept", "round-up", "refuse")
            .byDefault("accept")
            .doc(
                    "What happens when a new topic asks for an even number of replicas, which survives no more failures than one"
                            + " replica fewer: two survive none. accept: creates it, and logs a warning for two. round-up: adds a"
                            + " replica, unless the request lists the brokers. refuse: answers INVALID_REPLICATION_FACTOR, also to a"
                            + " reassignment that changes the number of replicas to an even one. Internal topics are never refused.");

    public static final Property<Long> MAX_LAG_MS = Property.longInteger("replica.lag.time.max.ms")
            .range(1, Long.MAX_VALUE)
            .byDefault("30000")
            .doc("A follower leaves the in-sync replicas when it lacks records that were committed this long ago, in"
                    + " milliseconds. One whose broker is down leaves at once.");

    public static final Property<Long> FLUSH_MESSAGES = Property.longInteger("log.flush.interval.messages")
            .range(1, Long.MAX_VALUE)
            .byDefault("9223372036854775807")
            .changeable()
            .doc(
                    "With write caching: a replica syncs after this many records, before it acknowledges the last of them.");

    public static final Property<Long> FLUSH_MS = Property.longInteger("log.flush.interval.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("9223372036854775807")
            .changeable()
            .doc(
                    "With write caching: a replica syncs a record this many milliseconds after writing it, at the latest.");

    private ReplicationProperties() {}

    /** A cluster that can survive a failure creates topics that can, unless the user set another default. */
    public static void deriveDefaultFactor(ConfigDraft draft) {
        if (!draft.isSet(BrokerProperties.DEFAULT_REPLICATION_FACTOR)
                && draft.isSet(BrokerProperties.VOTERS)
                && draft.get(BrokerProperties.VOTERS).size() >= 3) {
            draft.derive(BrokerProperties.DEFAULT_REPLICATION_FACTOR, 3);
        }
    }
}
