package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.ServicesLoad;
import io.flotilla.bench.load.clients.ServicesLoad.Shape;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What producers and consumer groups cost at a fixed rate, and how long their records take from end to end. */
@NullMarked
final class Services extends ResidentMeasurement {
    static final List<Metric> METRICS = List.of(
            new Metric("p50_ms", "ms"),
            new Metric("p99_ms", "ms"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("busy_cores", "with the clients"));

    static final List<Metric> PIPELINE_METRICS = List.of(
            new Metric("p50_ms", "ms"),
            new Metric("p99_ms", "ms"),
            new Metric("cpu_cores", "of the brokers"),
            new Metric("busy_cores", "with the clients"));

    static final List<Metric> KEYED_METRICS =
            Stream.concat(PIPELINE_METRICS.stream(), Stream.of(DISK_WRITES)).toList();

    static final List<Metric> FOLLOWER_METRICS = Metric.forEach(
            Shape.FOLLOWERS.variants(),
            new Metric("p50_ms", "ms"),
            new Metric("p99_ms", "ms"),
            new Metric("cpu_cores", "of the brokers"),
            new Metric(ServicesLoad.FROM_FOLLOWERS, "% of the bytes"));

    /** Nearly every record is a request of its own. Two cores must carry that for Kafka too, beside the clients. */
    static final int RECORDS_PER_SECOND = 250;

    /** At twice this rate, Kafka saturates two slow cores. */
    static final int PIPELINE_RECORDS_PER_SECOND = 500;

    private final Shape shape;

    /** Records per second, for each of the shape's variants. */
    private final List<Integer> rates;

    private Services(Shape shape, Integer... rates) {
        this.shape = shape;
        this.rates = List.of(rates);
    }

    static Services smallClients() {
        return new Services(Shape.SMALL_CLIENTS, RECORDS_PER_SECOND);
    }

    static Services pipeline() {
        return new Services(Shape.PIPELINE, PIPELINE_RECORDS_PER_SECOND);
    }

    /** Without linger each record is a request, so twice the busy rate would leave Kafka little of two cores. */
    static Services followerReads() {
        return new Services(Shape.FOLLOWERS, 500, 50);
    }

    /** At twice this rate, Kafka and the clients take most of two cores. */
    static Services keyed() {
        return new Services(Shape.KEYED, 500);
    }

    /** Each broker gathers a consumer's {@code fetch.min.bytes} in 300 ms, before the fetch's wait runs out. */
    static Services fanOut() {
        return new Services(Shape.FAN_OUT, 1_000);
    }

    @Override
    public void warmUp(Target target) throws IOException {
        for (int i = 0; i < shape.topics(); i++) {
            target.createBalancedTopic(shape.topic(i), shape.partitions());
        }
        String ratesArgument = rates(target).stream().map(String::valueOf).collect(Collectors.joining(","));
        start(target, ServicesLoad.class, ratesArgument, shape.name());
        warmUpTogether(target, shape.variants(), "cpu_s_per_gb", WarmUp.Better.LOWER);
    }

    private List<Integer> rates(Target target) {
        return rates.stream().map(rate -> target.count(rate, 50)).toList();
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        return runRoundCountingWrites(
                target, rates(target).stream().mapToInt(Integer::intValue).sum());
    }
}
