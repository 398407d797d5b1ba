package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.offsets.PartitionStart;
import io.flotilla.broker.group.offsets.StartRecords;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.HandedStartsValue;
import io.flotilla.wire.message.LastJoinValue;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.StartRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/**
 * What data directories and their store hold from format version 10 on: the starts of a consumer group and of a queue, a start that awaits
 * its topic, the groups' last joins, and the starts that a group without commits has fetched. Change nothing here that an old fixture would contradict.
 */
@NullMarked
record StartFixture(Clients clients) {
    static final int SINCE_FORMAT = 10;

    private static final String TOPIC = FeatureFixture.TOPIC_PREFIX + "starts";
    private static final String AWAITED = FeatureFixture.TOPIC_PREFIX + "awaited";
    private static final String READERS = "starting-readers";
    private static final String WAITING = "waiting-readers";
    private static final String WATCHERS = "watching-readers";
    private static final String WORKERS = "starting-workers";
    private static final Map<String, Object> AT_THE_END =
            Map.of("auto.offset.reset", "latest", "enable.auto.commit", false, "allow.auto.create.topics", false);

    /** The readers have an offset in partition 0, and find partition 1 empty. */
    void write(Path data) throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + TOPIC + " -p 2 -c backup.enable=true -c retention.ms=-1");
        clients.produce(new TopicPartition(TOPIC, 0), "old");
        cli.out("group seek " + READERS + " --create consumer -t " + TOPIC + " --partition 0 --to-offset 1");
        try (PollingMember readers = PollingMember.of(clients, READERS, TOPIC, AT_THE_END);
                PollingMember waiting = PollingMember.of(clients, WAITING, AWAITED, AT_THE_END);
                PollingMember watchers = PollingMember.of(clients, WATCHERS, TOPIC, AT_THE_END);
                KafkaShareConsumer<String, String> worker = new ShareConsumers(clients, WORKERS, TOPIC).join()) {
            Await.untilAsserted(() -> {
                worker.poll(Duration.ofMillis(200));
                assertStored(data);
            });
            assertThat(readers.failure()).isNull();
            assertThat(waiting.failure()).isNull();
            assertThat(watchers.failure()).isNull();
        }
    }

    /** Changes the data: it grows one topic, and creates the other. */
    void assertWhole() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic alter " + TOPIC + " --partitions 3");
        assertThat(cli.out("group describe " + WORKERS)).containsPattern(TOPIC + " +2 +0 ");
        clients.produce(new TopicPartition(TOPIC, 1), "quiet");
        assertReads(READERS, TOPIC, "quiet");
        cli.out("topic create " + AWAITED + " -p 1");
        clients.produce(new TopicPartition(AWAITED, 0), "first");
        assertReads(WAITING, AWAITED, "first");
    }

    private void assertReads(String group, String topic, String value) {
        try (PollingMember member = PollingMember.of(clients, group, topic, AT_THE_END)) {
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly(value));
        }
    }

    static void assertStored(Path data) throws IOException {
        assertThat(starts(data, READERS))
                .as("a reset, a pending and a known run")
                .anyMatch(start -> start.runs().size() == 3 && start.pending().containsKey(1))
                .anyMatch(start -> start.known().equals(StartRuns.from(1)));
        assertThat(starts(data, WAITING)).anyMatch(TopicStart::awaitsTopic);
        assertThat(starts(data, WORKERS)).anyMatch(start -> start.of(0).equals(new PartitionStart.At(1)));
        assertThat(StoredLog.values(
                        data,
                        "__consumer_offsets",
                        key -> key.readShort() == StartRecords.LAST_JOIN_TYPE,
                        LastJoinValue::read))
                .anyMatch(join -> join.metadataOffset() > 0);
        assertThat(StoredLog.values(
                        data,
                        "__consumer_offsets",
                        key -> key.readShort() == StartRecords.HANDED_STARTS_TYPE,
                        HandedStartsValue::read))
                .flatMap(HandedStartsValue::topics)
                .anyMatch(topic -> topic.name().equals(TOPIC));
        assertThat(savedStarts(data))
                .anyMatch(start ->
                        start.groups().contains(READERS) && new StartRuns(start.runs()).equals(StartRuns.from(1)))
                .anyMatch(start -> start.groups().contains(WORKERS)
                        && start.shared()
                        && new StartRuns(start.runs()).at(0).equals(OptionalLong.of(1)));
    }

    private static List<TopicStart> starts(Path data, String group) throws IOException {
        return StoredLog.values(
                data,
                "__consumer_offsets",
                key -> key.readShort() == StartRecords.TOPIC_START_TYPE
                        && StartRecords.readTopicStartKey(key).group().equals(group),
                (value, version) -> StartRecords.readTopicStart(value.readerIndex(value.readerIndex() - Short.BYTES)));
    }

    private static List<SavedOffsets.Start> savedStarts(Path data) throws IOException {
        JdkFileSystem files = new JdkFileSystem();
        String clusterId = StoredLog.metadata(data, ClusterIdRecord.builder().build(), ClusterIdRecord::read)
                .getFirst()
                .clusterId();
        try (ObjectStore store = FileObjectStore.forReading(files, data.resolve("bucket"))) {
            return OffsetFolders.readAll(store, clusterId).stream()
                    .flatMap(folder -> folder.saved().starts().stream())
                    .toList();
        }
    }
}
