package io.flotilla.client.usage;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Outcome;
import io.flotilla.client.records.RecordBrowser;
import io.flotilla.client.records.RecordFilter;
import io.flotilla.client.records.RecordQuery;
import io.flotilla.client.records.RecordScan;
import io.flotilla.wire.frame.ToolClientIds;
import io.flotilla.wire.record.Record;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reads the newest records of a topic's busiest partitions, within limits on records, bytes and time, and counts their keys. */
public final class KeySampler {
    private static final int RECORDS = 10_000;
    private static final int MAX_PARTITIONS = 100;

    /** The partitions divide these by their shares. A fetch has about 1 MiB. */
    private static final int FETCHES = 64;

    private static final long MAX_MILLIS = 5_000;

    private static final RecordQuery QUERY = new RecordQuery(
            RecordQuery.Direction.FORWARD,
            RecordFilter.ALL,
            Isolation.READ_COMMITTED,
            RECORDS,
            0,
            FETCHES * (1L << 20),
            MAX_MILLIS,
            Decoder.NONE);

    private final KeyTally tally = new KeyTally();
    private final long startNanos = System.nanoTime();

    private KeySampler() {}

    /**
     * Takes a sample on connections of its own, which brokers do not list as a reader. Leaves out partitions that cannot be read now.
     *
     * @throws ClientException without READ on the topic, or if no partition can be read
     */
    public static FrequentKeys sample(KafkaClient client, String topic, PartitionShares partitions, Decoder decoder) {
        KeySampler sampler = new KeySampler();
        Map<Integer, Double> shares = partitions.shares();
        ClientException failure = null;
        try (KafkaClient reader = client.connectAs(ToolClientIds.SAMPLER, MAX_MILLIS)) {
            RecordBrowser browser = new RecordBrowser(reader, topic, QUERY);
            for (var partition :
                    partitions.busiestFirst().stream().limit(MAX_PARTITIONS).toList()) {
                try {
                    sampler.read(
                            browser,
                            partition.getKey(),
                            partition.getValue(),
                            partitions.ends().getOrDefault(partition.getKey(), 0L),
                            shares.getOrDefault(partition.getKey(), 0.0));
                } catch (ClientException e) {
                    if (e.isDenial()) {
                        throw e;
                    }
                    failure = e;
                }
            }
        }
        FrequentKeys sample = sampler.tally.result(topic, shares, decoder);
        if (failure != null && sample.records() == 0) {
            throw failure;
        }
        return sample;
    }

    private void read(RecordBrowser browser, int partition, long records, long end, double share) {
        if (records == 0 || isOverdue()) {
            return;
        }
        long wanted = Math.min(records, Math.max(PartitionShares.MIN_RECORDS, Math.round(RECORDS * share)));
        RecordScan scan = browser.scan(partition, new Position.Offset(end - wanted), end);
        RecordScan.Visitor counter = new RecordScan.Visitor() {
            @Override
            public boolean record(Record record, Outcome outcome) {
                tally.add(partition, record.key(), record.headers());
                return true;
            }

            @Override
            public boolean skipped(long from, long to) {
                return true;
            }
        };
        for (int fetches = Math.max(1, (int) (FETCHES * share));
                fetches > 0 && !scan.isDone() && !isOverdue();
                fetches--) {
            scan.advance(counter);
        }
    }

    private boolean isOverdue() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > MAX_MILLIS;
    }
}
