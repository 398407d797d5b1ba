package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Looks at both sides of a mirror link. */
public record Mirrored(String link, Clients source, Clients target, Cli cli) {
    private static final List<String> ISOLATION_LEVELS = List.of("read_uncommitted", "read_committed");

    /** Returns a topic's part of {@code mirror status --json}. */
    JsonNode status(String topic) {
        return status(cli, link, topic);
    }

    public static JsonNode status(Cli cli, String name, String topic) {
        JsonNode link = cli.json("mirror status " + name).get("links").get(0);
        for (JsonNode each : link.get("topics")) {
            if (each.get("topic").asText().equals(topic)) {
                return each;
            }
        }
        throw new AssertionError("no mirror " + topic + " in " + link);
    }

    /** Waits until each partition of the mirror starts and ends where the source's does. */
    public void awaitCopy(String topic) {
        try (Admin there = source.admin();
                Admin here = target.admin()) {
            Await.untilAsserted(() -> {
                JsonNode status = status(topic);
                assertThat(status.get("state").asText()).as("%s", status).isEqualTo("caught_up");
                for (OffsetSpec which : List.of(OffsetSpec.earliest(), OffsetSpec.latest())) {
                    assertThat(offsets(here, topic, which)).as("%s", status).isEqualTo(offsets(there, topic, which));
                }
            });
        }
    }

    /** Waits until the mirror has stopped, and returns the cause. */
    String awaitStop(String topic) {
        Await.untilAsserted(() -> {
            JsonNode status = status(topic);
            assertThat(status.get("state").asText()).as("%s", status).isEqualTo("stopped");
            // Another partition may have stopped first.
            assertThat(status.at("/partitions/0/cause").isTextual())
                    .as("%s", status)
                    .isTrue();
        });
        return status(topic).get("partitions").get(0).get("cause").asText();
    }

    /** Fails unless Java consumers read the same on both sides, at both isolation levels. */
    void assertSame(String topic) {
        for (String level : ISOLATION_LEVELS) {
            assertThat(describe(read(target, topic, level)))
                    .as("%s with %s", topic, level)
                    .isEqualTo(describe(read(source, topic, level)));
        }
    }

    /** Like {@link #assertSame}, with a kcat command for each side. */
    static void assertSameWithKcat(Command source, Command target, String topic) {
        for (String level : ISOLATION_LEVELS) {
            assertThat(kcat(target, topic, level))
                    .as("%s with %s", topic, level)
                    .isNotEmpty()
                    .isEqualTo(kcat(source, topic, level));
        }
    }

    private static List<String> kcat(Command kcat, String topic, String level) {
        return kcat
                .and("-X", "isolation.level=" + level, "-X", "check.crcs=true", "-X", "fetch.wait.max.ms=20")
                .and("-m", "60", "-C", "-t", topic, "-o", "beginning", "-e", "-q", "-f", "%p %o %T %k %s %h\\n")
                .run()
                .orFail()
                .lines()
                .stream()
                .sorted()
                .toList();
    }

    /** Reads a whole topic, partition by partition. */
    public static List<ConsumerRecord<String, String>> read(Clients clients, String topic, String isolationLevel) {
        return clients.plus("isolation.level", isolationLevel).consumeAll(topic).stream()
                .sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .toList();
    }

    /** Returns all that a mirror must keep of each record. */
    static List<String> describe(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(record -> "%d@%d %s %d %s=%s %s"
                        .formatted(
                                record.partition(),
                                record.offset(),
                                record.timestampType(),
                                record.timestamp(),
                                record.key(),
                                record.value(),
                                Arrays.toString(record.headers().toArray())))
                .toList();
    }

    private static Map<TopicPartition, Long> offsets(Admin admin, String topic, OffsetSpec which) throws Exception {
        Map<TopicPartition, OffsetSpec> asked =
                Clients.get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions().stream()
                        .collect(Collectors.toMap(each -> new TopicPartition(topic, each.partition()), each -> which));
        return Clients.get(admin.listOffsets(asked).all()).entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().offset()));
    }
}
