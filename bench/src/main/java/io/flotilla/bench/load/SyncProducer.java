package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ResidentLoad;
import io.flotilla.bench.load.clients.ConnectionLoad;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.PacedProducer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;

/** How fast a producer without linger is if it waits for each acknowledgement, with acks=all and with acks=1. */
@NullMarked
public final class SyncProducer extends ResidentMeasurement {
    private static final List<String> VARIANTS = List.of("@acks_all", "@acks_1");
    private static final String RATE = "records_s";
    private static final String TOPIC = "bench-sync";

    static final List<Metric> METRICS =
            Metric.forEach(VARIANTS, new Metric(RATE, "1/s"), new Metric("p50_ms", "ms"), new Metric("p99_ms", "ms"));

    @Override
    public void warmUp(Target target) throws IOException {
        target.createBalancedTopic(TOPIC, 1);
        start(target, SyncProducer.class);
        warmUpTogether(target, VARIANTS, RATE, WarmUp.Better.HIGHER);
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        return runRound(target);
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids. */
    public static void main(String[] arguments) throws Exception {
        Jvms jvms = Jvms.parse(arguments[1]);
        try (PacedProducer all = producer(arguments[0], "all");
                PacedProducer one = producer(arguments[0], "1")) {
            List<PacedProducer> producers = List.of(all, one);
            ResidentLoad.serve(seconds -> jvms.inTurn(VARIANTS, variant -> send(producers.get(variant), seconds)));
        }
    }

    private static PacedProducer producer(String bootstrap, String acks) {
        return new PacedProducer(bootstrap, TOPIC, SteadyLoad.RECORD_BYTES, Map.of("linger.ms", "0", "acks", acks));
    }

    private static Map<String, Double> send(PacedProducer producer, int seconds)
            throws ExecutionException, InterruptedException {
        long[] nanos = producer.sendOneByOne(seconds);
        return Map.of(
                RATE,
                nanos.length * 1e9 / Arrays.stream(nanos).sum(),
                "p50_ms",
                ConnectionLoad.quantile(nanos, 0.5),
                "p99_ms",
                ConnectionLoad.quantile(nanos, 0.99));
    }
}
