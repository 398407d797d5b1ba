package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.DescribeTrafficRequest;
import io.flotilla.wire.message.DescribeTrafficResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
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

    /** What one topic took in and sent between two readings. */
    public record TopicRates(double producedBytesPerSecond, double fetchedBytesPerSecond) {
        private TopicRates plus(TopicRates other) {
            return new TopicRates(
                    producedBytesPerSecond + other.producedBytesPerSecond,
                    fetchedBytesPerSecond + other.fetchedBytesPerSecond);
        }
    }

    /** Asks each broker once. Throws {@link ClientException} if the user may not describe the cluster. */
    public static Traffic read(KafkaClient client) {
        return read(client, List.of());
    }

    /** Like {@link #read(KafkaClient)}, and also counts each of these topics. */
    public static Traffic read(KafkaClient client, List<UUID> topicIds) {
        BrokerSurvey<DescribeTrafficResponse> survey = client.brokers().askAll(probe -> {
            DescribeTrafficResponse response = probe.ask(new DescribeTrafficRequest(topicIds));
            client.check(
                    response.errorCode(),
                    "reading the traffic of broker " + probe.id(),
                    null,
                    Operation.DESCRIBE.onCluster());
            return response;
        });
        return new Traffic(Map.copyOf(survey.orWarn("the traffic")));
    }

    /** Returns the rates by topic id. Leaves out a topic that one of the brokers in both readings did not count, or whose counters fell. */
    public Map<UUID, TopicRates> topicsSince(Traffic earlier) {
        Map<UUID, TopicRates> rates = new HashMap<>();
        List<Set<UUID>> counted = new ArrayList<>();
        brokers.forEach((id, now) -> {
            DescribeTrafficResponse then = earlier.brokers.get(id);
            if (then != null) {
                Map<UUID, TopicRates> own = topicRates(then, now);
                own.forEach((topic, rate) -> rates.merge(topic, rate, TopicRates::plus));
                counted.add(own.keySet());
            }
        });
        counted.forEach(rates.keySet()::retainAll);
        return rates;
    }

    private static Map<UUID, TopicRates> topicRates(DescribeTrafficResponse then, DescribeTrafficResponse now) {
        double seconds = (now.nanos() - then.nanos()) / NANOS_PER_SECOND;
        Map<UUID, DescribeTrafficResponse.Topic> before = new HashMap<>();
        then.topics().forEach(topic -> before.put(topic.topicId(), topic));
        Map<UUID, TopicRates> rates = new HashMap<>();
        for (DescribeTrafficResponse.Topic topic : now.topics()) {
            DescribeTrafficResponse.Topic old = before.get(topic.topicId());
            long produced = old == null ? -1 : topic.producedBytes() - old.producedBytes();
            long fetched = old == null ? -1 : topic.fetchedBytes() - old.fetchedBytes();
            if (seconds > 0 && produced >= 0 && fetched >= 0) {
                rates.put(topic.topicId(), new TopicRates(produced / seconds, fetched / seconds));
            }
        }
        return rates;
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
