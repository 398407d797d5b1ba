package io.flotilla.bench.cluster;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The CPUs on which brokers and loads run, as lists that {@code taskset} takes. An empty list leaves the choice to the kernel.
 *
 * @param brokerCpus shared by all three brokers
 */
@NullMarked
public record Pinning(String brokerCpus, String loadCpus) {
    List<String> broker(List<String> command) {
        return pinned(brokerCpus, command);
    }

    List<String> load(List<String> command) {
        return pinned(loadCpus, command);
    }

    private static List<String> pinned(String cpus, List<String> command) {
        List<String> pinned = new ArrayList<>(cpus.isEmpty() ? List.of() : List.of("taskset", "--cpu-list", cpus));
        pinned.addAll(command);
        return pinned;
    }
}
