package io.flotilla.itests.harness;

import io.flotilla.testing.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Where a broker of a test runs.
 *
 * @param prefix the words that, before a command, run it there; none where that is just here
 */
public record Site(String host, int port, int metricsPort, List<String> prefix) {
    /** Sites on loopback, at ports that are free. */
    public static List<Site> onLoopback(int count) {
        int[] ports = FreePorts.find(2 * count);
        return IntStream.range(0, count)
                .mapToObj(i -> new Site("127.0.0.1", ports[i], ports[count + i], List.of()))
                .toList();
    }

    /** This site with more environment variables, each as {@code NAME=VALUE}. */
    public Site withVariables(String... variables) {
        List<String> words = new ArrayList<>(prefix);
        words.add("env");
        words.addAll(List.of(variables));
        return new Site(host, port, metricsPort, words);
    }

    public String address() {
        return host + ":" + port;
    }

    public String metricsAddress() {
        return host + ":" + metricsPort;
    }
}
