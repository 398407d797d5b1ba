package io.flotilla.bench.load;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What a cluster costs that has nothing to do. */
final class Idle {
    private static final String TOPIC = "bench-idle";
    private static final int PARTITIONS = 1_000;
    private static final int SECONDS = 20;
    private static final int ATTEMPTS = 3;

    private Idle() {}

    static Map<String, Double> measure(Target target) throws IOException {
        int partitions = target.count(PARTITIONS, 20);
        long begin = System.nanoTime();
        target.cluster().requestTopic(TOPIC, partitions);
        double created = (System.nanoTime() - begin) / 1e9;
        target.cluster().leaders().await(TOPIC);
        double led = (System.nanoTime() - begin) / 1e9;
        target.cluster().leaders().awaitServing(TOPIC, partitions);
        double serving = (System.nanoTime() - begin) / 1e9;
        int seconds = target.count(target.seconds(SECONDS, 4), 1);
        sleep(seconds);
        target.onMeasured().begin();
        Map<String, Double> figures = settledCpu(target, seconds);
        figures.put("create_s", created);
        figures.put("led_s", led);
        figures.put("serving_s", serving);
        figures.put("rss_mb_per_broker", target.cluster().residentMbPerBroker());
        return figures;
    }

    /** Measures {@code cpu_pct_per_broker}, again while the JVMs still compile. */
    static Map<String, Double> settledCpu(Target target, int seconds) throws IOException {
        target.step().progress("measuring idle CPU for " + seconds + " s");
        return target.settled(ATTEMPTS, () -> Map.of("cpu_pct_per_broker", cpuPercentPerBroker(target, seconds)));
    }

    /** CPU of a broker over the next seconds, in per cent of a core; the mean over all brokers. */
    static double cpuPercentPerBroker(Target target, int seconds) {
        double cpuBefore = target.cluster().cpuSeconds();
        long begin = System.nanoTime();
        sleep(seconds);
        double cpu = target.cluster().cpuSeconds() - cpuBefore;
        return 100
                * cpu
                / ((System.nanoTime() - begin) / 1e9)
                / target.cluster().size();
    }

    static void sleep(int seconds) {
        try {
            TimeUnit.SECONDS.sleep(seconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted");
        }
    }
}
