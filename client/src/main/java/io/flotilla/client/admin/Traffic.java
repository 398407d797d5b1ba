package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeTrafficRequest;
import io.flotilla.wire.message.DescribeTrafficResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The traffic counters of the brokers that answered, at one moment. Immutable.
 *
 * @param brokers by id
 */
@NullMarked
public record Traffic(Map<Integer, DescribeTrafficResponse> brokers) {
    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * What a cluster did between two readings.
     *
     * @param commits how many batches committed within each number of seconds, and not within the next smaller
     */
    public record Rates(
            double producedBytesPerSecond,
            double fetchedBytesPerSecond,
            double producedRecordsPerSecond,
            SortedMap<Double, Long> commits) {

        /** Estimates a quantile of the commit latency in seconds, as Prometheus does; nothing if no batch committed. */
        public OptionalDouble commitSeconds(double quantile) {
            double rank = quantile
                    * commits.values().stream().mapToLong(Long::longValue).sum();
            double lower = 0;
            for (Map.Entry<Double, Long> bucket : commits.entrySet()) {
                double upper = bucket.getKey().isInfinite() ? lower : bucket.getKey();
                long count = bucket.getValue();
                if (count > 0 && rank <= count) {
                    return OptionalDouble.of(lower + (upper - lower) * rank / count);
                }
                rank -= count;
                lower = upper;
            }
            return OptionalDouble.empty();
        }
    }

    /** Asks each broker once. Throws {@link ClientException} if the user may not describe the cluster. */
    public static Traffic read(KafkaClient client) {
        Map<Integer, DescribeTrafficResponse> answers = new TreeMap<>();
        for (MetadataResponse.Broker broker :
                client.retrying(() -> client.metadata(List.of(), false)).brokers()) {
            try {
                DescribeTrafficResponse response = client.call(
                        broker.nodeId(), DescribeTrafficRequest.builder().build(), DescribeTrafficResponse.class);
                client.check(
                        response.errorCode(),
                        "reading the traffic of broker " + broker.nodeId(),
                        null,
                        Operation.DESCRIBE.onCluster());
                answers.put(broker.nodeId(), response);
            } catch (ClientException e) {
                if (!e.retriable()) {
                    throw e;
                }
            }
        }
        return new Traffic(Map.copyOf(answers));
    }

    /** Sums the rates of the brokers in both readings. Returns nothing if a counter fell, as after a restart or a topic's deletion. */
    public Optional<Rates> since(Traffic earlier) {
        double produced = 0;
        double fetched = 0;
        double records = 0;
        SortedMap<Double, Long> commits = new TreeMap<>();
        for (Map.Entry<Integer, DescribeTrafficResponse> broker : brokers.entrySet()) {
            DescribeTrafficResponse now = broker.getValue();
            DescribeTrafficResponse then = earlier.brokers.get(broker.getKey());
            if (then == null) {
                continue;
            }
            double seconds = (now.nanos() - then.nanos()) / NANOS_PER_SECOND;
            if (seconds <= 0
                    || now.producedBytes() < then.producedBytes()
                    || now.producedRecords() < then.producedRecords()
                    || now.fetchedBytes() < then.fetchedBytes()) {
                return Optional.empty();
            }
            produced += (now.producedBytes() - then.producedBytes()) / seconds;
            fetched += (now.fetchedBytes() - then.fetchedBytes()) / seconds;
            records += (now.producedRecords() - then.producedRecords()) / seconds;
            now.commits().forEach(bucket -> commits.merge(bucket.maxSeconds(), bucket.count(), Long::sum));
            then.commits().forEach(bucket -> commits.merge(bucket.maxSeconds(), -bucket.count(), Long::sum));
        }
        return commits.values().stream().anyMatch(count -> count < 0)
                ? Optional.empty()
                : Optional.of(new Rates(produced, fetched, records, commits));
    }
}
