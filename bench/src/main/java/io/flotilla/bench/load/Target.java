package io.flotilla.bench.load;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Programs;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.PerfTools;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a workload is put on, and how much of it.
 *
 * @param scale multiplies how many records are sent; 1 is the full size
 * @param smoke whether only the plumbing is checked, with tiny sizes and no settling
 * @param onMeasured called by each workload when what warms up is over and what is measured begins
 */
public record Target(
        BenchCluster cluster, Programs programs, double scale, boolean smoke, Step step, Begin onMeasured) {
    private static final int DELETION_SECONDS = 5;

    /** Begins something besides the measurement. */
    @FunctionalInterface
    public interface Begin {
        void begin() throws IOException;
    }

    PerfTools tools() {
        return new PerfTools(programs, cluster.bootstrap());
    }

    /**
     * Runs a load of ours, a program that takes the cluster's address first and prints its figures as one line of JSON.
     *
     * @param arguments the others
     */
    Map<String, Double> run(Class<?> load, int timeoutSeconds, Object... arguments) throws IOException {
        Object[] all = Stream.concat(Stream.of(cluster.bootstrap()), Stream.of(arguments))
                .toArray();
        return runAlone(load, timeoutSeconds, all);
    }

    /** Runs a load that does not use the cluster. */
    Map<String, Double> runAlone(Class<?> load, int timeoutSeconds, Object... arguments) throws IOException {
        String output = programs.ownProgram(load, timeoutSeconds, arguments);
        return new ObjectMapper().readValue(output, new TypeReference<>() {});
    }

    /** The brokers' processes, as an argument for a load. */
    String jvms() {
        return new Jvms(cluster.pids()).argument();
    }

    /** The same target, for a part of a workload that profiles leave out. */
    Target unprofiled() {
        return new Target(cluster, programs, scale, smoke, step, () -> {});
    }

    /** A count that does not follow the scale. */
    int count(int full, int inSmokeRun) {
        return smoke ? inSmokeRun : full;
    }

    /** See {@link Jvms#settled}. */
    Map<String, Double> settled(int attempts, Jvms.Window<IOException> window) throws IOException {
        return new Jvms(cluster.pids()).settled(count(attempts, 1), window);
    }

    /** Deletes a topic, so that later workloads pay for neither its partitions nor its disk space. */
    void discard(String topic) {
        if (!cluster.system().isStandIn()) {
            cluster.deleteTopic(topic);
            Idle.sleep(count(DELETION_SECONDS, 0));
        }
    }

    /** The same for all topics of workloads. */
    public void discardAll() {
        List<String> topics = cluster.topics();
        topics.forEach(cluster::deleteTopic);
        Idle.sleep(topics.isEmpty() ? 0 : count(DELETION_SECONDS, 0));
    }

    /** Returns once the preferred replicas lead and serve. */
    void createBalancedTopic(String topic, int partitions) {
        cluster.requestTopic(topic, partitions);
        cluster.leaders().awaitPreferred(topic);
        cluster.leaders().awaitServing(topic, partitions);
    }

    /** So many records at scale 1; at least some. */
    long scaled(long records, long atLeast) {
        return Math.max(atLeast, Math.round(records * scale));
    }

    /** A time that is worth its name from scale 0.5 on, and shorter below. */
    int seconds(int full, int atLeast) {
        return (int) Math.max(atLeast, Math.round(full * Math.min(1, 2 * scale)));
    }
}
