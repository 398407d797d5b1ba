package io.flotilla.client.clustertest;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates a run's topics, and deletes only what it has created. For one thread. */
final class TestTopics {
    private static final long GROUP_EMPTY_MS = 30_000;
    private static final long RETRY_MS = 250;

    private final Supplier<KafkaClient> connections;
    private final TestPlan plan;
    private final List<String> created = new ArrayList<>();

    TestTopics(Supplier<KafkaClient> connections, TestPlan plan) {
        this.connections = connections;
        this.plan = plan;
    }

    /** Fails if a topic exists. */
    void create() {
        Map<String, String> settings = new HashMap<>(plan.settings());
        // The final read needs every record.
        settings.putAll(TestRun.FIXED_SETTINGS);
        try (KafkaClient kafka = connections.get()) {
            for (String topic : plan.topics()) {
                new Topics(kafka).create(topic, plan.partitions(), plan.replicationFactor(), settings);
                created.add(topic);
            }
        }
    }

    /** Deletes the topics and the group, and warns of what stays. */
    void delete(Consumer<String> warnings) {
        if (created.size() == plan.topics().size()) {
            attempt("group", plan.name(), this::deleteGroup, warnings);
        }
        created.forEach(topic -> attempt("topic", topic, kafka -> new Topics(kafka).delete(topic), warnings));
    }

    /** A member that could not leave stays until its session ends. */
    private void deleteGroup(KafkaClient kafka) {
        long deadlineMs = Worker.nowMs() + GROUP_EMPTY_MS;
        while (true) {
            try {
                new Groups(kafka).delete(plan.name());
                return;
            } catch (ClientException e) {
                if (e.error() != ErrorCode.NON_EMPTY_GROUP || Worker.nowMs() > deadlineMs) {
                    throw e;
                }
                KafkaClient.pause(RETRY_MS);
            }
        }
    }

    private void attempt(String noun, String name, Consumer<KafkaClient> deletion, Consumer<String> warnings) {
        try (KafkaClient kafka = connections.get()) {
            deletion.accept(kafka);
        } catch (ClientException e) {
            if (e.error() != ErrorCode.GROUP_ID_NOT_FOUND && e.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                warnings.accept(e.getMessage() + "; delete it later: flotilla " + noun + " delete " + name);
            }
        }
    }
}
