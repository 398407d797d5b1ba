package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.PerfTools.Sending;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** How closely a greedy producer is held to its quota, and what a well-behaved one notices of it. */
@NullMarked
final class Throttled {
    static final List<Metric> METRICS = List.of(
            new Metric("of_quota_pct", "%"), new Metric("other_p99_alone_ms", "ms"), new Metric("other_p99_ms", "ms"));

    private static final String TOPIC = "bench-quota";
    private static final String CLIENT_ID = "greedy";
    private static final int RECORD_BYTES = 1024;
    private static final int QUOTA_BYTES_PER_SECOND = 5_000_000;
    private static final int SECONDS = 30;
    private static final int OTHER_RECORDS_PER_SECOND = 500;

    private Throttled() {}

    static Map<String, Double> measure(Target target) throws IOException {
        // One partition, because a quota holds for each broker.
        target.cluster().createTopic(TOPIC, 1);
        target.cluster().setProduceQuota(CLIENT_ID, QUOTA_BYTES_PER_SECOND);
        int seconds = target.seconds(SECONDS, 5);
        otherP99(target, seconds / 2);
        target.onMeasured().begin();
        double alone = otherP99(target, seconds / 2);
        CompletableFuture<Double> beside =
                CompletableFuture.supplyAsync(() -> otherP99(target, seconds), Thread::startVirtualThread);
        long records = (long) seconds * QUOTA_BYTES_PER_SECOND / RECORD_BYTES;
        double mbPerSecond = target.tools()
                .produce(TOPIC, records, new Sending(RECORD_BYTES, -1, 5, 65_536), CLIENT_ID)
                .mbPerSecond();
        return Map.of(
                "of_quota_pct",
                100 * mbPerSecond * 1e6 / QUOTA_BYTES_PER_SECOND,
                "other_p99_alone_ms",
                alone,
                "other_p99_ms",
                beside.join());
    }

    private static double otherP99(Target target, int seconds) {
        try {
            long records = (long) seconds * OTHER_RECORDS_PER_SECOND;
            return target.tools()
                    .produce(TOPIC, records, new Sending(RECORD_BYTES, OTHER_RECORDS_PER_SECOND, 0, 16_384))
                    .p99Ms();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
