package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.ServicesLoad;
import io.flotilla.bench.load.clients.ServicesLoad.Shape;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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

    /** Nearly every record is a request of its own. Two cores must carry that for Kafka too, beside the clients. */
    static final int RECORDS_PER_SECOND = 250;

    /** At twice this rate, Kafka saturates two slow cores. */
    static final int PIPELINE_RECORDS_PER_SECOND = 500;

    private final Shape shape;
    private final int recordsPerSecond;

    private Services(Shape shape, int recordsPerSecond) {
        this.shape = shape;
        this.recordsPerSecond = recordsPerSecond;
    }

    static Services smallClients() {
        return new Services(new Shape(5, 10, 10, 1, 10), RECORDS_PER_SECOND);
    }

    static Services pipeline() {
        return new Services(new Shape(1, 96, 1, 3, 1), PIPELINE_RECORDS_PER_SECOND);
    }

    @Override
    public void warmUp(Target target) throws IOException {
        for (int i = 0; i < shape.topics(); i++) {
            target.createBalancedTopic(ServicesLoad.topic(i), shape.partitions());
        }
        start(target, ServicesLoad.class, target.count(recordsPerSecond, 50), shape.argument());
        new WarmUp("cpu_s_per_gb", WarmUp.Better.LOWER).run(target, () -> runRound(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        return runRound(target);
    }
}
