package io.flotilla.broker.config;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.properties.UnlistedTopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.wire.record.Compression;
import java.util.Locale;
import java.util.Map;

/**
 * A topic's configuration in effect on one broker, parsed: what partitions read on every append and every housekeeping
 * round. Fields carry the properties' meanings and units; see {@link TopicProperties}.
 *
 * @param delete cleanup.policy has delete
 * @param compact cleanup.policy has compact
 * @param compression how batches are to be compressed; null: as they come
 * @param compressionLevel the compression.*.level of that codec; 0 if it has none
 * @param logAppendTime the leader's time counts, not the producer's
 * @param linearizableReads follower.read is linearizable
 * @param minDirtyRatio min.cleanable.dirty.ratio, 0 to 1
 * @param producerIdExpirationMs the broker's producer.id.expiration.ms; no topic has one of its own
 * @param cleanupPaused the broker's log.cleanup.paused
 */
public record TopicConfig(
        boolean delete,
        boolean compact,
        long retentionMs,
        long retentionBytes,
        RetentionHold hold,
        int segmentBytes,
        long segmentMs,
        long segmentJitterMs,
        int indexIntervalBytes,
        long fileDeleteDelayMs,
        int maxMessageBytes,
        Decompression decompression,
        Compression compression,
        int compressionLevel,
        boolean logAppendTime,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        boolean linearizableReads,
        boolean writeCaching,
        Durability durability,
        Tiering tiering,
        SchemaValidation validation,
        IcebergTopic iceberg,
        double minDirtyRatio,
        long minCompactionLagMs,
        long maxCompactionLagMs,
        long deleteRetentionMs,
        long producerIdExpirationMs,
        boolean cleanupPaused) {

    /**
     * Reads the configuration of a topic.
     *
     * @param topic what is set on the topic; checked when it was set
     * @param layers what counts where the topic says nothing
     */
    public static TopicConfig of(Map<String, String> topic, ConfigLayers layers) {
        return new TopicConfig(
                TopicProperties.CLEANUP_POLICY.value(topic, layers).contains("delete"),
                TopicProperties.CLEANUP_POLICY.value(topic, layers).contains("compact"),
                TopicProperties.RETENTION_MS.value(topic, layers),
                TopicProperties.RETENTION_BYTES.value(topic, layers),
                RetentionHold.of(topic),
                TopicProperties.SEGMENT_BYTES.value(topic, layers),
                TopicProperties.SEGMENT_MS.value(topic, layers),
                TopicProperties.SEGMENT_JITTER_MS.value(topic, layers),
                TopicProperties.INDEX_INTERVAL_BYTES.value(topic, layers),
                TopicProperties.FILE_DELETE_DELAY_MS.value(topic, layers),
                TopicProperties.MAX_MESSAGE_BYTES.value(topic, layers),
                Decompression.of(topic, layers),
                compression(TopicProperties.COMPRESSION_TYPE.value(topic, layers)),
                compressionLevel(topic, layers),
                TopicProperties.MESSAGE_TIMESTAMP_TYPE.value(topic, layers).equals("LogAppendTime"),
                timestampLimit(TopicProperties.TIMESTAMP_BEFORE_MAX_MS, topic, layers),
                timestampLimit(TopicProperties.TIMESTAMP_AFTER_MAX_MS, topic, layers),
                TopicProperties.FOLLOWER_READ.value(topic, layers).equals("linearizable"),
                TopicProperties.WRITE_CACHING.value(topic, layers),
                Durability.of(topic, layers),
                Tiering.of(topic, layers),
                SchemaValidation.of(topic, layers),
                IcebergTopic.of(topic),
                TopicProperties.MIN_CLEANABLE_DIRTY_RATIO.value(topic, layers),
                TopicProperties.MIN_COMPACTION_LAG_MS.value(topic, layers),
                TopicProperties.MAX_COMPACTION_LAG_MS.value(topic, layers),
                TopicProperties.DELETE_RETENTION_MS.value(topic, layers),
                layers.value(LogProperties.PRODUCER_ID_EXPIRATION_MS),
                layers.value(LogProperties.CLEANUP_PAUSED));
    }

    private static long timestampLimit(TopicProperty<Long> side, Map<String, String> topic, ConfigLayers layers) {
        return Math.min(
                side.value(topic, layers), UnlistedTopicProperties.TIMESTAMP_DIFFERENCE_MAX_MS.value(topic, layers));
    }

    private static int compressionLevel(Map<String, String> topic, ConfigLayers layers) {
        return switch (TopicProperties.COMPRESSION_TYPE.value(topic, layers)) {
            case "gzip" -> TopicProperties.GZIP_LEVEL.value(topic, layers);
            case "lz4" -> TopicProperties.LZ4_LEVEL.value(topic, layers);
            case "zstd" -> TopicProperties.ZSTD_LEVEL.value(topic, layers);
            default -> 0;
        };
    }

    private static Compression compression(String type) {
        return switch (type) {
            case "producer" -> null;
            case "uncompressed" -> Compression.NONE;
            default -> Compression.valueOf(type.toUpperCase(Locale.ROOT));
        };
    }
}
