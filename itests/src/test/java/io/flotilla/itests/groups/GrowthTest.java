package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.SharedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers that start at the end by default get all records of a partition that their topic gains. */
@ExtendWith(SharedCluster.class)
final class GrowthTest {
    private static final String[] RECORDS = Clients.numbered("added", 50);

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aRunningJavaConsumer(String protocol, Clients clients) throws Exception {
        String topic = "growth-" + protocol;
        clients.createTopic(topic, 1);
        Map<String, Object> settings = Map.of(
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "latest",
                "enable.auto.commit",
                false,
                "metadata.max.age.ms",
                2_000);
        try (PollingMember member = PollingMember.of(clients, topic, topic, settings)) {
            Await.until(
                    "the member has the partition", () -> !member.assignment().isEmpty());
            growAndWrite(clients, topic);
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly(RECORDS));
        }
    }

    @Test
    @Tag("ci")
    void aStoppedLibrdkafkaConsumer(Clients clients) throws Exception {
        InstalledClients.assumeKcat();
        String topic = "growth-kcat";
        clients.createTopic(topic, 1);
        clients.produce(new TopicPartition(topic, 0), "first");
        Command kcat = Command.of("kcat", "-b", clients.bootstrap(), "-G", topic, "-q", "-e");
        assertThat(kcat.and("-X", "auto.offset.reset=earliest", topic)
                        .run()
                        .orFail()
                        .lines())
                .containsExactly("first");
        growAndWrite(clients, topic);
        assertThat(kcat.and(topic).run().orFail().lines()).containsExactly(RECORDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    @Tag("full")
    void aRunningStreamsApplication(String protocol, Clients clients, @TempDir Path state) throws Exception {
        String topic = "growth-streams-" + protocol;
        clients.createTopic(topic, 1);
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
                .foreach((key, value) -> seen.add(value));
        StreamsConfig config = new StreamsConfig(Map.of(
                "application.id",
                topic,
                "bootstrap.servers",
                clients.bootstrap(),
                "state.dir",
                state.toString(),
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "latest",
                "metadata.max.age.ms",
                2_000));
        try (KafkaStreams streams = new KafkaStreams(topology.build(), config)) {
            streams.start();
            Await.until("the application runs", () -> streams.state() == KafkaStreams.State.RUNNING);
            growAndWrite(clients, topic);
            Await.untilAsserted(() -> assertThat(List.copyOf(seen)).containsExactly(RECORDS));
        }
    }

    private static void growAndWrite(Clients clients, String topic) throws Exception {
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all());
        }
        clients.produce(new TopicPartition(topic, 1), RECORDS);
    }
}
