package io.flotilla.broker.metadata;

import io.flotilla.wire.format.FormatGate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The features whose levels the brokers of a cluster agree on (KIP-584). One constant here adds a feature to registration,
 * ApiVersions, UpdateFeatures and automatic upgrades; code asks {@link FeatureLevels#level} before it uses the feature.
 */
@NullMarked
public enum Feature {
    /**
     * The format of metadata records, peer messages, Raft entries and files. A release that adds any of these raises the highest
     * level by one, and puts each behind a {@link FormatGate} of that level.
     */
    FORMAT("flotilla.version", FormatGate.FLOOR, 10),

    /** The Kafka release whose protocol the cluster speaks; 30 is 4.3-IV0, and 33 is 4.4-IV2. Consoles show it as the cluster's version. */
    KAFKA_METADATA("metadata.version", 30, 33),

    /** The newest transaction protocol that clients may use; from 2 on, every transaction has its own epoch (KIP-890). */
    TRANSACTIONS("transaction.version", 0, 2),

    /** At 1, consumers may use the consumer group protocol (KIP-848). */
    CONSUMER_GROUPS("group.version", 0, 1),

    /** At 1, consumers may form share groups (KIP-932). Kafka needs 2 for dead-letter topics (KIP-1191); here they work at 1 too. */
    SHARE_GROUPS("share.version", 0, 2),

    /** At 1, Streams applications may use the streams group protocol (KIP-1071). */
    STREAMS_GROUPS("streams.version", 0, 1);

    private final String title;
    private final int lowest;
    private final int highest;

    Feature(String title, int lowest, int highest) {
        this.title = title;
        this.lowest = lowest;
        this.highest = highest;
    }

    /** Returns the feature with this {@link #title}, or null if this release has none. */
    public static @Nullable Feature titled(String title) {
        for (Feature feature : values()) {
            if (feature.title.equals(title)) {
                return feature;
            }
        }
        return null;
    }

    /** Returns the name in requests and records. */
    public String title() {
        return title;
    }

    /** Returns the level of a cluster that has finalized no higher one; 0 means off. */
    public int lowest() {
        return lowest;
    }

    /** Returns the highest level that this release supports. */
    public int highest() {
        return highest;
    }
}
