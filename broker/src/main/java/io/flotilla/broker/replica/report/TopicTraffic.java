package io.flotilla.broker.replica.report;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/** What one topic's replicas on this broker have taken in and sent since it started. Bytes are those of stored batches. Thread-safe. */
@NullMarked
public final class TopicTraffic {
    private final LongAdder producedBytes = new LongAdder();
    private final LongAdder producedRecords = new LongAdder();
    private final LongAdder fetchedBytes = new LongAdder();

    TopicTraffic() {}

    public void produced(int bytes, int records) {
        producedBytes.add(bytes);
        producedRecords.add(records);
    }

    /** Counts batches sent to a consumer. */
    public void fetched(int bytes) {
        if (bytes > 0) {
            fetchedBytes.add(bytes);
        }
    }

    public long producedBytes() {
        return producedBytes.sum();
    }

    public long producedRecords() {
        return producedRecords.sum();
    }

    public long fetchedBytes() {
        return fetchedBytes.sum();
    }
}
