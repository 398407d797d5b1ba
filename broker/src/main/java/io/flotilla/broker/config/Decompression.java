package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * How large a topic's compressed data may be once decompressed, in bytes. This bounds the time that one batch holds a worker.
 *
 * @param recordBytes one record, without its length field
 * @param batchBytes all records of a batch
 */
@NullMarked
public record Decompression(int recordBytes, int batchBytes) {
    /** The usual limit for a batch, and the only one where the broker also compresses it again. */
    public static final int USUAL_BATCH_BYTES = 64 << 20;

    /** How many times {@code max.message.bytes} a batch may decompress to, where that is above the usual limit. */
    private static final long MAX_EXPANSION = 64;

    private static final long MAX_LENGTH_FIELD_BYTES = 5;

    static Decompression of(Map<String, String> topic, ConfigLayers layers) {
        boolean set =
                TopicProperties.MAX_DECOMPRESSED_BYTES.effective(topic, layers).source() != ConfigSource.DEFAULT_CONFIG;
        int record = set ? TopicProperties.MAX_DECOMPRESSED_BYTES.value(topic, layers) : Integer.MAX_VALUE;
        if (TopicProperties.CLEANUP_POLICY.value(topic, layers).contains("compact")) {
            // Each compaction may rewrite the batch.
            return new Decompression(record, USUAL_BATCH_BYTES);
        }
        long usual =
                Math.max(USUAL_BATCH_BYTES, MAX_EXPANSION * TopicProperties.MAX_MESSAGE_BYTES.value(topic, layers));
        return new Decompression(record, toInt(set ? Math.max(usual, record + MAX_LENGTH_FIELD_BYTES) : usual));
    }

    private static int toInt(long bytes) {
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }
}
