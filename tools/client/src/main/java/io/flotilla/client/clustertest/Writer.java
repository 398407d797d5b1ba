package io.flotilla.client.clustertest;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Writes at a set rate, and knows since when it has waited for the cluster. */
abstract class Writer extends Worker {
    /** Keeps a batch below 500 KB. */
    private static final int MAX_RECORDS = 2_000;

    private static final long IDLE = Long.MIN_VALUE;

    private final String service;
    private final double recordsPerMs;
    private final long intervalMs;
    private long lastMs = nowMs();
    private double due = 1;
    private volatile long waitingSinceMs = IDLE;

    /**
     * @param service its name in outages
     * @param rate records per second and partition
     * @param intervalMs the shortest time between two writes
     */
    Writer(Supplier<KafkaClient> connections, String service, double rate, long intervalMs) {
        super(connections);
        this.service = service;
        this.recordsPerMs = rate / 1_000;
        this.intervalMs = intervalMs;
    }

    /** Prepares the next write, of so many records per partition. */
    abstract void begin(int records);

    /** Goes on with that write until it is done. After a {@link ClientException} it runs again. */
    abstract void write(KafkaClient kafka);

    @Override
    final void step(KafkaClient kafka) {
        if (!isBusy()) {
            int records = awaitRecords();
            if (records == 0) {
                return;
            }
            begin(records);
            waitingSinceMs = nowMs();
        }
        write(kafka);
        waitingSinceMs = IDLE;
        succeeded();
    }

    /** Catches up on at most one second, so that an outage ends in no flood. */
    private int awaitRecords() {
        KafkaClient.pause(Math.max(0, lastMs + intervalMs - nowMs()));
        long now = nowMs();
        due = Math.min(due + recordsPerMs * Math.min(now - lastMs, 1_000), MAX_RECORDS);
        lastMs = now;
        int records = (int) due;
        due -= records;
        return records;
    }

    @Override
    final boolean isBusy() {
        return waitingSinceMs != IDLE;
    }

    final String service() {
        return service;
    }

    /** Any thread. */
    final OptionalLong waitingSinceMs() {
        long since = waitingSinceMs;
        return since == IDLE ? OptionalLong.empty() : OptionalLong.of(since);
    }
}
