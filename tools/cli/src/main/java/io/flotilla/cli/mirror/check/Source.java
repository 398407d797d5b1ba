package io.flotilla.cli.mirror.check;

import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The cluster under a check.
 *
 * @param cluster with all topics that the user may describe
 * @param topics those that a link would select
 */
record Source(KafkaClient client, MetadataResponse cluster, List<MetadataResponse.Topic> topics, Findings findings) {
    static final String CLUSTER = "the cluster";

    /** Stands for each of the topics that a finding names. */
    private static final String EACH_TOPIC = "TOPIC";

    static Right onEachTopic(Right.Operation operation) {
        return operation.onTopic(EACH_TOPIC);
    }

    /** Returns the advice for a missing right. The source may be Kafka, which the same command can administer. */
    String grant(Right right) {
        return "Grant %s at the source, and check again: `%s`."
                .formatted(
                        right.resource() == Right.Resource.TOPIC ? right.operation() + " on these topics" : right,
                        right.command(client.user()));
    }

    /** Returns what was read, or else records that it is unchecked. */
    <T> Optional<T> read(String what, Right right, String name, Supplier<T> reading) {
        try {
            return Optional.of(reading.get());
        } catch (ClientException e) {
            unread(what, right, name, e);
            return Optional.empty();
        }
    }

    /** Returns the answers of the brokers by id, and records the others as unchecked. */
    <T> Map<Integer, T> readBrokers(String what, Right right, Function<BrokerProbe, T> question) {
        return read(what, right, CLUSTER, () -> {
                    BrokerSurvey<T> survey = client.brokers().askAll(cluster, question);
                    survey.warn("this check");
                    survey.failures().forEach((id, failure) -> unread(what, right, "broker " + id, failure));
                    return survey.answers();
                })
                .orElseGet(TreeMap::new);
    }

    void unread(String what, Right right, String name, ClientException cause) {
        if (cause.isDenial()) {
            findings.add(Level.UNCHECKED, "missing-right", "The user may not read " + what + ".", grant(right), name);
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
