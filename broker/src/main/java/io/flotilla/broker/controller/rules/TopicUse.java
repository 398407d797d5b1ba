package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.TopicInfo;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What topics count toward a rule's totals, or a difference of two such counts. Immutable.
 *
 * @param bytes what their settings allow on all replicas; one retention.bytes can fill a long
 * @param unlimitedReplicas replicas that are neither compacted nor limited by size, and so add no bytes
 */
@NullMarked
record TopicUse(long partitions, BigInteger bytes, long unlimitedReplicas) {
    static final TopicUse NONE = new TopicUse(0, BigInteger.ZERO, 0);

    static TopicUse of(TopicInfo topic, Map<String, String> settings, ConfigLayers layers) {
        long replicas = topic.targets().stream().mapToLong(List::size).sum();
        return of(topic.partitions(), replicas, settings, layers);
    }

    /**
     * A topic that is only compacted counts no bytes, because no setting limits it. A tiered topic counts in full, because its replicas
     * keep everything while uploads fail.
     *
     * @param replicas of all partitions together
     */
    static TopicUse of(long partitions, long replicas, Map<String, String> settings, ConfigLayers layers) {
        List<String> policy = TopicProperties.CLEANUP_POLICY.value(settings, layers);
        long retention = TopicProperties.RETENTION_BYTES.value(settings, layers);
        if (policy.contains("delete") && retention >= 0) {
            BigInteger ofReplica = BigInteger.valueOf(retention).add(BigInteger.valueOf(heldBytes(settings)));
            return new TopicUse(partitions, ofReplica.multiply(BigInteger.valueOf(replicas)), 0);
        }
        boolean onlyCompacts = policy.contains("compact") && !policy.contains("delete");
        return new TopicUse(partitions, BigInteger.ZERO, onlyCompacts ? 0 : replicas);
    }

    /** Both holds keep the same oldest records, so the larger one counts. */
    private static long heldBytes(Map<String, String> settings) {
        RetentionHold hold = RetentionHold.of(settings);
        IcebergTopic table = IcebergTopic.of(settings);
        return Math.max(hold.isOn() ? hold.maxBytes() : 0, table.isOn() ? table.holdBytes() : 0);
    }

    TopicUse plus(TopicUse other) {
        return new TopicUse(
                partitions + other.partitions, bytes.add(other.bytes), unlimitedReplicas + other.unlimitedReplicas);
    }

    TopicUse minus(TopicUse other) {
        return plus(new TopicUse(-other.partitions, other.bytes.negate(), -other.unlimitedReplicas));
    }

    /** Returns {@link #bytes}, or the largest long if they exceed it. */
    long cappedBytes() {
        return bytes.min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
    }
}
