package io.flotilla.log.model;

/**
 * Settings of one log; all but the last three are topic settings with Kafka's names.
 *
 * @param segmentBytes {@code segment.bytes}: a segment takes no batch that would make it larger than this, in bytes
 * @param segmentMs {@code segment.ms}: a segment takes no batch this long after its first, in milliseconds
 * @param indexIntervalBytes {@code index.interval.bytes}: one index entry about every so many bytes of records
 * @param fileDeleteDelayMs {@code file.delete.delay.ms}: the space of dropped segments is freed this much later
 * @param writeCaching {@code write.caching}: entries count as durable once written, before they are synced; configurations do not
 * @param producerIdExpirationMs {@code producer.id.expiration.ms}: an idempotent producer silent for so long is forgotten
 * @param maxProducerIds most idempotent producers remembered; past it the one silent for longest is forgotten
 * @param cacheBytes the most bytes that the log keeps in memory for readers at its end
 */
public record LogConfig(
        int segmentBytes,
        long segmentMs,
        int indexIntervalBytes,
        long fileDeleteDelayMs,
        boolean writeCaching,
        long producerIdExpirationMs,
        int maxProducerIds,
        int cacheBytes) {
    public static final LogConfig DEFAULT =
            new LogConfig(1 << 30, 7L * 24 * 3600 * 1000, 4096, 60_000, false, 24L * 3600 * 1000, 100_000, 8 << 20);

    public LogConfig {
        if (segmentBytes < 1024
                || segmentMs < 1
                || indexIntervalBytes < 0
                || fileDeleteDelayMs < 0
                || producerIdExpirationMs < 1) {
            throw new IllegalArgumentException("Log setting out of range");
        }
        if (maxProducerIds < 1 || cacheBytes < 0) {
            throw new IllegalArgumentException("Log limit out of range");
        }
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Changes some settings of a config. For one thread. */
    public static final class Builder {
        private int segmentBytes;
        private long segmentMs;
        private int indexIntervalBytes;
        private long fileDeleteDelayMs;
        private boolean writeCaching;
        private long producerIdExpirationMs;
        private int maxProducerIds;
        private int cacheBytes;

        private Builder(LogConfig from) {
            segmentBytes = from.segmentBytes;
            segmentMs = from.segmentMs;
            indexIntervalBytes = from.indexIntervalBytes;
            fileDeleteDelayMs = from.fileDeleteDelayMs;
            writeCaching = from.writeCaching;
            producerIdExpirationMs = from.producerIdExpirationMs;
            maxProducerIds = from.maxProducerIds;
            cacheBytes = from.cacheBytes;
        }

        public Builder segmentBytes(int value) {
            segmentBytes = value;
            return this;
        }

        public Builder segmentMs(long value) {
            segmentMs = value;
            return this;
        }

        public Builder indexIntervalBytes(int value) {
            indexIntervalBytes = value;
            return this;
        }

        public Builder fileDeleteDelayMs(long value) {
            fileDeleteDelayMs = value;
            return this;
        }

        public Builder writeCaching(boolean value) {
            writeCaching = value;
            return this;
        }

        public Builder producerIdExpirationMs(long value) {
            producerIdExpirationMs = value;
            return this;
        }

        public Builder maxProducerIds(int value) {
            maxProducerIds = value;
            return this;
        }

        public Builder cacheBytes(int value) {
            cacheBytes = value;
            return this;
        }

        public LogConfig build() {
            return new LogConfig(
                    segmentBytes,
                    segmentMs,
                    indexIntervalBytes,
                    fileDeleteDelayMs,
                    writeCaching,
                    producerIdExpirationMs,
                    maxProducerIds,
                    cacheBytes);
        }
    }
}
