package io.flotilla.client.tables;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.VerifyTableRequest;
import io.flotilla.wire.message.VerifyTableResponse;
import io.flotilla.wire.message.VerifyTableResponse.Difference;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Has a topic's leaders compare their records with its Iceberg table, range by range. Throws {@link ClientException}. For one thread. */
public final class TableVerification {
    private static final int MIN_RANGE = 1 << 10;
    private static final int MAX_RANGE = 1 << 20;
    private static final long RANGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Even a short range may need whole data files. */
    private static final int RANGE_TIMEOUT_MS = 300_000;

    private final KafkaClient client;
    private final String topic;
    private final Progress progress;
    private int rangeOffsets = 16 * MIN_RANGE;
    private long totalEqual;

    /** Hears of each range that was compared. */
    public interface Progress {
        /** The fraction runs from 0 to 1, with an equal share for each partition. */
        void compared(double fraction, long equalRecords);
    }

    /**
     * The comparison of one partition's offsets from {@code start} up to {@code end}.
     *
     * @param pending stable offsets that the table was yet to get
     * @param compacted rows whose record compaction has removed
     * @param differences at most one of each kind
     */
    public record Result(
            int partition,
            long start,
            long end,
            long pending,
            long equal,
            long compacted,
            List<Difference> differences) {
        public long count(String kind) {
            return differences.stream()
                    .filter(each -> each.kind().equals(kind))
                    .mapToLong(Difference::count)
                    .sum();
        }
    }

    public TableVerification(KafkaClient client, String topic, Progress progress) {
        this.client = client;
        this.topic = topic;
        this.progress = progress;
    }

    /** Compares the partitions in turn, each as far as the table had it when its turn came. */
    public List<Result> run() {
        int partitions = client.topic(topic, false).partitions().size();
        return IntStream.range(0, partitions)
                .mapToObj(partition -> verify(partition, partitions))
                .toList();
    }

    private Result verify(int partition, int partitions) {
        VerifyTableResponse range = compare(partition, 0, Long.MAX_VALUE);
        long start = range.startOffset();
        long end = Math.max(start, range.tableOffset());
        long pending = range.lastStableOffset() - end;
        Map<String, Difference> differences = new TreeMap<>();
        long equal = 0;
        long compacted = 0;
        while (true) {
            equal += range.equal();
            totalEqual += range.equal();
            compacted += range.compacted();
            range.differences()
                    .forEach(found -> differences.merge(
                            found.kind(),
                            found,
                            (a, b) -> new Difference(a.kind(), a.count() + b.count(), a.firstOffset())));
            long next = range.nextOffset();
            boolean done = next >= Math.min(end, range.tableOffset());
            progress.compared(
                    (partition + (done ? 1 : (double) (next - start) / (end - start))) / partitions, totalEqual);
            if (done) {
                return new Result(partition, start, next, pending, equal, compacted, List.copyOf(differences.values()));
            }
            range = compare(partition, next, end);
        }
    }

    private VerifyTableResponse compare(int partition, long offset, long end) {
        long startNanos = System.nanoTime();
        VerifyTableResponse range =
                client.retrying(() -> ask(new VerifyTableRequest(topic, partition, offset, rangeOffsets, end)));
        long tookNanos = System.nanoTime() - startNanos;
        if (tookNanos > 6 * RANGE_NANOS) {
            rangeOffsets = Math.max(MIN_RANGE, rangeOffsets / 2);
        } else if (tookNanos < RANGE_NANOS && range.nextOffset() - range.startOffset() == rangeOffsets) {
            rangeOffsets = Math.min(MAX_RANGE, rangeOffsets * 4);
        }
        return range;
    }

    private VerifyTableResponse ask(VerifyTableRequest request) {
        int leader = client.topic(topic, false).partitions().stream()
                .filter(partition -> partition.partitionIndex() == request.partition())
                .mapToInt(MetadataResponse.Partition::leaderId)
                .findFirst()
                .orElseThrow(() -> ClientException.fatal("topic " + topic + " was replaced meanwhile"));
        VerifyTableResponse response = client.call(leader, request, RANGE_TIMEOUT_MS);
        client.check(
                response.errorCode(),
                "verifying the table of " + topic + "-" + request.partition(),
                response.errorMessage(),
                Right.Operation.READ.onTopic(topic));
        return response;
    }
}
