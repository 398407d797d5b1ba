package io.flotilla.cli.mirror.check;

import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The cluster under a check.
 *
 * @param cluster with all topics that the user may describe
 * @param topics those that a link would select
 */
record Source(KafkaClient client, MetadataResponse cluster, List<MetadataResponse.Topic> topics, Findings findings) {
    static final String CLUSTER = "the cluster";

    /** Returns what was read, or else records that it is unchecked. */
    <T> Optional<T> read(String what, String right, String name, Supplier<T> reading) {
        try {
            return Optional.of(reading.get());
        } catch (ClientException e) {
            unread(what, right, name, e);
            return Optional.empty();
        }
    }

    void unread(String what, String right, String name, ClientException cause) {
        if (cause.isDenial()) {
            findings.add(
                    Level.UNCHECKED,
                    "missing-right",
                    "The user may not read " + what + ".",
                    "Grant " + right + " at the source, and check again.",
                    name);
        } else {
            findings.add(
                    Level.UNCHECKED,
                    "unreadable",
                    "Could not read " + what + ": " + cause.getMessage(),
                    "Check again when the source answers, or look at this by hand.",
                    name);
        }
    }
}
