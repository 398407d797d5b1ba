package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.SharedCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that start at the end get each record of a new topic, an added partition and a quiet partition, once. */
@NullMarked
@ExtendWith(SharedCluster.class)
final class GrowthTest {
    private static final int RECORDS = 50;

    private final Clients clients;

    /** What the test's group must receive. */
    private final List<String> written = new ArrayList<>();

    GrowthTest(Clients clients) {
        this.clients = clients;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aJavaConsumerReadsANewTopicAndItsGrowth(String protocol) throws Exception {
        String name = "growth-" + protocol;
        try (DefaultReader reader = DefaultReader.consumer(clients, name, name, protocol, true)) {
            readNewTopicAndGrowth(reader, name);
        }
    }

    @Test
    @Tag("ci")
    void aShareConsumerReadsANewTopicAndItsGrowth() throws Exception {
        String name = "growth-share";
        try (DefaultReader reader = DefaultReader.share(clients, name, name)) {
            readNewTopicAndGrowth(reader, name);
        }
    }

    /** librdkafka joins its group only once one of its topics exists. */
    @Test
    @Tag("ci")
    void librdkafkaReadsANewTopicAndItsGrowthButNoHistory(@TempDir Path directory) throws Exception {
        String name = "growth-kcat";
        TopicPartition older = createWithHistory(name + "-older");
        try (DefaultReader reader = DefaultReader.kcat(clients, name, name, directory)) {
            reader.catchUp(older);
            readNewTopicAndGrowth(reader, name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    @Tag("full")
    void aStreamsApplicationReadsANewTopicAndItsGrowth(String protocol, @TempDir Path directory) throws Exception {
        String name = "growth-streams-" + protocol;
        try (DefaultReader reader = DefaultReader.streams(clients, name, name, protocol, directory)) {
            readNewTopicAndGrowth(reader, name);
        }
    }

    /** librdkafka commits only in the partitions from which it got records. */
    @Test
    @Tag("ci")
    void aStoppedLibrdkafkaConsumerGetsWhatQuietAndAddedPartitionsReceived() throws Exception {
        InstalledClients.assumeKcat();
        String name = "quiet-kcat";
        clients.createTopic(name, 3);
        clients.produce(new TopicPartition(name, 0), "first");
        Command kcat = Command.of("kcat", "-b", clients.bootstrap(), "-G", name, "-q", "-e");
        assertThat(kcat.and("-X", "auto.offset.reset=earliest", name)
                        .run()
                        .orFail()
                        .lines())
                .containsExactly("first");
        grow(name, 4);
        for (int partition = 0; partition < 4; partition++) {
            write(name, partition);
        }
        assertThat(kcat.and(name).run().orFail().lines()).containsExactlyInAnyOrderElementsOf(written);
    }

    @Test
    @Tag("ci")
    void aConsumerThatNeverCommitsGetsAnAddedPartitionOnce() throws Exception {
        growAndRestartWithoutCommits("consumer");
    }

    /** A classic member gives up all partitions at a growth. */
    @Test
    @Tag("full")
    void aClassicConsumerThatNeverCommitsGetsAnAddedPartitionOnce() throws Exception {
        growAndRestartWithoutCommits("classic");
    }

    private void growAndRestartWithoutCommits(String protocol) throws Exception {
        String name = "growth-uncommitted-" + protocol;
        TopicPartition older = createWithHistory(name);
        TopicPartition added = new TopicPartition(name, 1);
        try (DefaultReader reader = DefaultReader.consumer(clients, name, name, protocol, false)) {
            reader.catchUp(older);
            grow(name, 2);
            write(name, 1);
            assertReceivesAllOnce(reader, older, added);
        }
        written.clear();
        try (DefaultReader restarted = DefaultReader.consumer(clients, name, name, protocol, false)) {
            assertReceivesAllOnce(restarted, older, added);
        }
    }

    /** The topic and the group have this name. */
    private void readNewTopicAndGrowth(DefaultReader reader, String name) throws Exception {
        reader.awaitMembership();
        clients.createTopic(name, 1);
        write(name, 0);
        assertReceivesAllOnce(reader, new TopicPartition(name, 0));
        grow(name, 2);
        write(name, 1);
        write(name, 0);
        assertReceivesAllOnce(reader, new TopicPartition(name, 1), new TopicPartition(name, 0));
    }

    private void assertReceivesAllOnce(DefaultReader reader, TopicPartition... partitions) throws Exception {
        for (TopicPartition partition : partitions) {
            reader.catchUp(partition);
        }
        assertThat(reader.values()).containsExactlyInAnyOrderElementsOf(written);
    }

    private TopicPartition createWithHistory(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        clients.createTopic(topic, 1);
        clients.produce(partition, "history");
        return partition;
    }

    private void grow(String topic, int partitions) throws Exception {
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                    .all());
        }
    }

    private void write(String topic, int partition) throws Exception {
        String[] values = Clients.numbered(written.size() + "+", RECORDS);
        clients.produce(new TopicPartition(topic, partition), values);
        written.addAll(List.of(values));
    }
}
