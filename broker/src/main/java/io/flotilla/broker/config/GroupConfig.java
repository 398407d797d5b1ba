package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.KeptJobs;
import io.flotilla.broker.config.properties.ShareStart;
import io.flotilla.broker.config.read.ConfigLayers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The configuration in effect for one group id, whatever the group's type. Immutable. {@link GroupKeys} explains each value.
 * Classic groups use none of it.
 */
@NullMarked
public record GroupConfig(
        Timing consumer,
        Timing share,
        Timing streams,
        Delivery delivery,
        TaskPlacement tasks,
        int streamsInitialDelayMs) {

    /** The timing of membership in one type of group. */
    public record Timing(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {}

    /** How a share group delivers records. */
    public record Delivery(
            int lockDurationMs,
            int deliveryLimit,
            int maxLocks,
            ShareStart start,
            boolean readCommitted,
            boolean renewEnabled,
            Optional<String> deadLetterTopic,
            boolean deadLetterCopiesRecord,
            KeptJobs keptJobs,
            Waits waits,
            PauseSetting pause) {
        /** Returns how long the delay and all backoffs withhold a record from the members, in milliseconds. */
        public long withheldMs() {
            return waits.delayMs()
                    + IntStream.range(1, deliveryLimit)
                            .mapToLong(waits::backoffMsAfter)
                            .sum();
        }
    }

    /** How long a share group's records wait: between deliveries, and before the first. 0 is no wait. */
    public record Waits(int backoffMs, int maxBackoffMs, int delayMs) {
        /** Returns the wait after a delivery, counted from 1. */
        public long backoffMsAfter(int delivery) {
            return Math.min(maxBackoffMs, (long) backoffMs << Math.min(delivery - 1, Integer.SIZE));
        }

        /** Whether a topic's retention may delete records before their delay ends, although it waits for them. */
        public boolean outlasts(TopicConfig topic) {
            return delayMs > 0
                    && topic.delete()
                    && topic.retentionMs() >= 0
                    && topic.retentionMs() <= delayMs - topic.hold().maxMs();
        }
    }

    /** How a streams group copies and moves its stateful tasks. */
    public record TaskPlacement(
            int standbys, List<String> rackTags, int warmups, long acceptableLag, int offsetIntervalMs) {}

    /** Parses what is set on a group, which the controller has validated, over the broker's properties. */
    public static GroupConfig of(Map<String, String> group, ConfigLayers layers) {
        return new GroupConfig(
                timing(GroupKeys.CONSUMER, group, layers),
                timing(GroupKeys.SHARE, group, layers),
                timing(GroupKeys.STREAMS, group, layers),
                new Delivery(
                        GroupKeys.SHARE_LOCK_DURATION_MS.value(group, layers),
                        GroupKeys.SHARE_DELIVERY_LIMIT.value(group, layers),
                        GroupKeys.SHARE_MAX_LOCKS.value(group, layers),
                        GroupKeys.SHARE_START.value(group, layers),
                        GroupKeys.SHARE_ISOLATION.value(group, layers).equals("read_committed"),
                        GroupKeys.SHARE_RENEW.value(group, layers),
                        Optional.of(GroupKeys.DEAD_LETTER_TOPIC.value(group, layers))
                                .filter(name -> !name.isEmpty()),
                        GroupKeys.DEAD_LETTER_COPY.value(group, layers),
                        GroupKeys.KEPT_JOBS.value(group, layers),
                        new Waits(
                                GroupKeys.SHARE_BACKOFF_MS.value(group, layers),
                                GroupKeys.SHARE_MAX_BACKOFF_MS.value(group, layers),
                                GroupKeys.SHARE_DELAY_MS.value(group, layers)),
                        PauseSetting.of(group)),
                new TaskPlacement(
                        GroupKeys.STREAMS_STANDBYS.value(group, layers),
                        GroupKeys.STREAMS_RACK_TAGS.value(group, layers),
                        GroupKeys.STREAMS_WARMUPS.value(group, layers),
                        GroupKeys.STREAMS_RECOVERY_LAG.value(group, layers),
                        GroupKeys.STREAMS_OFFSET_INTERVAL_MS.value(group, layers)),
                GroupKeys.STREAMS_INITIAL_DELAY_MS.value(group, layers));
    }

    private static Timing timing(GroupKeys.Timing keys, Map<String, String> group, ConfigLayers layers) {
        return new Timing(
                keys.sessionTimeoutMs().value(group, layers),
                keys.heartbeatIntervalMs().value(group, layers),
                keys.assignmentIntervalMs().value(group, layers));
    }
}
