package io.flotilla.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;

/** What one of the {@link InstantBrokers} does in place of keeping replicas, and when it answers. Thread-safe. */
interface StandInReplicas {
    /**
     * Takes a request. Answers are given in the order in which their requests were taken.
     *
     * @param bytes how many it has that a broker would keep
     * @param answer sends the response, on any thread
     */
    void take(int bytes, Runnable answer);

    /**
     * Starts those of one broker; they run until the program ends.
     *
     * @param directory for their files
     */
    static StandInReplicas start(SystemUnderTest system, Path directory) throws IOException {
        return switch (system) {
            case INSTANT -> (bytes, answer) -> answer.run();
            case BARE -> BareReplicas.start(directory);
            case BARE_DURABLE -> DurableReplicas.start(directory);
            default -> throw new IllegalArgumentException("no stand-in: " + system);
        };
    }
}
