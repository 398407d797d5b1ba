package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.offsets.Origin;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.mirror.Mirrored;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.ClusterMirrorLinkRecord;
import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.ReportReturnRequest;
import io.flotilla.wire.message.ReturnEvent;
import io.flotilla.wire.message.ShareSnapshotValue;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * What data directories hold from format version 4 on: a link with a copied ACL, a copied group offset and a retired topic, mirrors in
 * each phase, and a deleted link. Change nothing here that an old fixture would contradict.
 */
final class MirrorFixture {
    static final int SINCE_FORMAT = 4;

    private static final String TOPICS = "feature-mirror-.*";
    private static final String COPYING = "feature-mirror-copying";
    private static final String STOPPED = "feature-mirror-stopped";
    private static final String PROMOTED = "feature-mirror-promoted";
    private static final String RETIRED = "feature-mirror-retired";
    private static final String ORPHAN = "feature-orphan";
    private static final String HELD = "feature-held-mirror";
    private static final String FAILED_OVER = "feature-failed-over";
    private static final String TRIED = "feature-trial-promoted";
    private static final String OWN = "feature-trial-own";
    private static final String BLOCKED = "a stray producer";
    private static final String OFFSETS_TOPIC = "__consumer_offsets";
    private static final String GROUP = "mirrored";
    private static final String QUEUE = "mirrored-queue";
    private static final String[] VALUES = Clients.numbered("copied ", 5);
    private static final int START = 2;
    private static final long RATE = 1 << 20;
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS =
            Map.of(new TopicPartition(COPYING, 0), new OffsetAndMetadata(3, "note"));

    private final Clients clients;
    private final Cli cli;
    private String sourceClusterId;

    MirrorFixture(Clients clients) {
        this.clients = clients.plus("allow.auto.create.topics", false);
        this.cli = new Cli(clients);
    }

    /** The properties of the writing broker. The reading one needs none. */
    static Map<String, String> properties(SaslBroker source) throws IOException {
        Account user = Account.create("mirror", source.bootstrap, TestDirectory.empty("fixture-link"));
        source.cli().reading(user.password() + "\n").out("user create mirror");
        source.cli().out("acl create --user mirror --topic * --operation read,describe_configs");
        source.cli().out("acl create --user mirror --group * --cluster --operation describe");
        Map<String, String> properties = new HashMap<>(user.linkProperties("old"));
        properties.putAll(user.linkProperties("gone"));
        properties.putAll(user.linkProperties("held"));
        properties.putAll(user.linkProperties("trial"));
        properties.putAll(user.linkProperties("lost"));
        properties.put("mirror.sync.interval.ms", "200");
        properties.put("mirror.promotion.quiet.ms", "200");
        return properties;
    }

    /** Writes what the metadata snapshot will hold. */
    void writeFirstHalf(SaslBroker source) throws Exception {
        Clients there = source.clients("SCRAM-SHA-512", "admin", SaslBroker.PASSWORD);
        List<String> topics = List.of(COPYING, STOPPED, PROMOTED, RETIRED, ORPHAN, HELD, TRIED, FAILED_OVER);
        try (Admin admin = there.admin()) {
            for (String topic : topics) {
                get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("retention.ms", "-1"))))
                        .all());
                there.produce(new TopicPartition(topic, 0), VALUES);
            }
            get(admin.deleteRecords(Map.of(new TopicPartition(COPYING, 0), RecordsToDelete.beforeOffset(START)))
                    .all());
            get(admin.alterConsumerGroupOffsets(GROUP, OFFSETS).all());
        }
        source.cli().out("acl create --user bob --operation read --deny --topic " + COPYING);
        cli.out("mirror create old --acls --groups " + GROUP + " --topics " + TOPICS);
        cli.out("mirror create gone --topics " + ORPHAN);
        // From format version 8 on, the link copies this start offset.
        source.cli().out("group seek " + QUEUE + " --create share --to-end --topic " + HELD);
        cli.out("mirror create held --groups " + QUEUE + " --topics " + HELD);
        cli.out("mirror create trial --topics feature-trial-.*");
        cli.out("mirror create lost --topics " + FAILED_OVER);
        for (String topic : topics) {
            Await.untilAsserted(
                    () -> assertThat(Clients.values(clients.consumeAll(topic))).contains(VALUES[4]));
        }
        Await.untilAsserted(this::assertOffsets);
        Await.untilAsserted(
                () -> assertThat(cli.run("group describe " + QUEUE).output()).containsPattern(HELD + " +0 +5 "));
        cli.out("mirror promote old --yes --topics " + RETIRED);
        cli.out("topic delete " + RETIRED);
    }

    /** Writes the metadata records that follow the snapshot. */
    void writeSecondHalf(SaslBroker source) throws Exception {
        cli.out("mirror update old --rate " + RATE);
        cli.out("mirror delete gone");
        startTrial();
        cli.out("mirror promote held --yes --hold");
        // From format version 5 on, these store a handover and the flag.
        cli.out("group seek moved --create consumer --to-end --topic " + COPYING);
        cli.out("mirror promote old --yes --allow-split-groups --topics " + PROMOTED);
        clients.produce(new TopicPartition(PROMOTED, 0), "own");
        source.cli().out("topic delete " + STOPPED);
        source.createTopic(STOPPED);
        Await.untilAsserted(() ->
                assertThat(partition("old", STOPPED).get("cause").asText()).isEqualTo("source-recreated"));
        storeSafeOffset(source);
    }

    /** From format version 9 on, the link stores a topic to close. Stops the source, so it comes last. */
    void failOver(SaslBroker source) {
        source.close();
        cli.out("mirror failover lost --yes");
    }

    /** From format version 8 on: the group reads a record again, and the stopped mirror lacks what may be its result. */
    private void storeSafeOffset(SaslBroker source) throws Exception {
        Clients there = source.clients("SCRAM-SHA-512", "admin", SaslBroker.PASSWORD);
        var earlier = Map.of(new TopicPartition(COPYING, 0), new OffsetAndMetadata(START, "safe"));
        try (Admin theirs = there.admin();
                Admin ours = clients.admin()) {
            get(theirs.alterConsumerGroupOffsets(GROUP, earlier).all());
            Await.untilAsserted(
                    () -> assertThat(get(ours.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata()))
                            .isEqualTo(earlier));
            there.produce(new TopicPartition(STOPPED, 0), "result");
            get(theirs.alterConsumerGroupOffsets(GROUP, OFFSETS).all());
        }
        Await.untilAsserted(this::assertSafeOffset);
    }

    /** From format version 8 on. */
    void assertSafeOffset() {
        assertThat(cli.run("mirror status old").output()).contains("Group " + GROUP + " also repeats 1 record");
    }

    private void startTrial() {
        cli.out("mirror promote trial --yes");
        cli.out("topic create " + OWN + " --partitions 1");
        try (KafkaClient client = KafkaClient.connect(clients.bootstrap(), 15_000)) {
            ReportReturnRequest report =
                    new ReportReturnRequest("trial", ReturnEvent.STARTED.code(), List.of(OWN), 0, BLOCKED, null);
            assertThat(client.call(report).followed()).isTrue();
        }
    }

    /** Fails unless the broker serves all that was written. */
    void assertWhole() throws Exception {
        JsonNode link = cli.json("mirror status old").get("links").get(0);
        sourceClusterId = link.get("sourceCluster").asText();
        assertThat(link.get("topicPattern").asText()).isEqualTo(TOPICS);
        assertThat(link.get("groupPattern").asText()).isEqualTo(GROUP);
        assertThat(link.get("acls").asBoolean()).isTrue();
        assertThat(link.get("bytesPerSecond").asLong()).isEqualTo(RATE);
        assertThat(link.get("topics").findValuesAsText("topic")).containsExactly(COPYING, PROMOTED, STOPPED);
        Await.untilAsserted(() -> {
            assertThat(partition("old", COPYING).get("startOffset").asLong()).isEqualTo(START);
            assertThat(partition("old", STOPPED).get("cause").asText()).isEqualTo("source-recreated");
            assertThat(partition("old", PROMOTED).get("state").asText()).isEqualTo("promoted");
            assertThat(partition("old", PROMOTED).get("copiedOffset").asLong()).isEqualTo(VALUES.length);
            assertThat(partition("gone", ORPHAN).get("state").asText()).isEqualTo("paused");
        });
        assertThat(clients.consumeAll(COPYING))
                .extracting(ConsumerRecord::offset)
                .containsExactly(2L, 3L, 4L);
        assertThat(Clients.values(clients.consumeAll(STOPPED))).containsExactly(VALUES);
        assertThat(Clients.values(clients.consumeAll(PROMOTED)))
                .startsWith(VALUES)
                .endsWith("own");
        assertOffsets();
    }

    /** From format version 6 on. */
    void assertHeld() {
        Await.untilAsserted(
                () -> assertThat(cli.run("mirror status held").output()).containsPattern(HELD + " +draining"));
    }

    /** From format version 7 on. */
    void assertTrial() {
        Await.untilAsserted(
                () -> assertThat(cli.run("mirror status trial").output()).contains("blocked: " + BLOCKED));
    }

    private void assertOffsets() throws Exception {
        try (Admin admin = clients.admin()) {
            assertThat(get(admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata()))
                    .isEqualTo(OFFSETS);
        }
        // No request tells that a link wrote an offset.
        Map<String, Object> settings =
                Map.of("bootstrap.servers", clients.bootstrap(), "auto.offset.reset", "earliest");
        try (var raw = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            raw.assign(List.of(new TopicPartition(OFFSETS_TOPIC, 0), new TopicPartition(OFFSETS_TOPIC, 1)));
            Await.until(
                    "a stored offset is marked as copied",
                    () -> StreamSupport.stream(raw.poll(Duration.ofMillis(100)).spliterator(), false)
                            .anyMatch(record -> record.key().charAt(1) == GroupRecords.OFFSET_TYPE
                                    && record.key().contains(COPYING)
                                    && GroupRecords.readOffset(Unpooled.wrappedBuffer(record.value()))
                                            .copied()));
        }
    }

    /**
     * Fails unless a stopped broker's metadata has the bytes that the present code writes for the retired topic and for the ACL's link.
     * Requests show them only while the source runs. Follows {@link #assertWhole}.
     */
    void assertStored(Path data) throws IOException {
        StringBuilder log = new StringBuilder();
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(data.resolve("__cluster_metadata-0"), "*.log")) {
            for (Path segment : segments) {
                log.append(Files.readString(segment, ISO_8859_1));
            }
        }
        for (Message record : List.of(
                new ClusterMirrorLinkRecord(
                        "old",
                        sourceClusterId,
                        TOPICS,
                        GROUP,
                        true,
                        RATE,
                        false,
                        List.of(RETIRED),
                        false,
                        null,
                        List.of()),
                new ClusterAclRecord(
                        false,
                        ResourceType.TOPIC.code(),
                        COPYING,
                        PatternType.LITERAL.code(),
                        "User:bob",
                        "*",
                        Operation.READ.code(),
                        AclPermissionType.DENY.code(),
                        "old"))) {
            assertThat(log.indexOf(new String(RecordType.encode(record).value(), ISO_8859_1)))
                    .as("where the metadata log has %s", record)
                    .isNotNegative();
        }
    }

    /** Fails unless a stopped broker's logs have the handover and the promotion's flag, which no request shows. */
    static void assertSplitGroupsStored(Path data) throws IOException {
        assertThat(StoredLog.records(data, OFFSETS_TOPIC))
                .filteredOn(record ->
                        record.keyText().contains("moved") && record.keyText().contains(COPYING))
                .extracting(record -> GroupRecords.readOffset(record.value()).origin())
                .containsOnly(new Origin.TakenOver(0));
        assertThat(topicRecords(data)).anyMatch(ClusterMirrorTopicRecord::allowsSplitGroups);
    }

    /** The same for a held promotion, from format version 6 on. */
    static void assertHoldStored(Path data) throws IOException {
        assertThat(topicRecords(data)).anyMatch(ClusterMirrorTopicRecord::held);
    }

    /** The same for a topic that a return took to the source, from format version 7 on. */
    static void assertTrialStored(Path data) throws IOException {
        assertThat(StoredLog.metadata(data, ClusterMirrorLinkRecord.builder().build(), ClusterMirrorLinkRecord::read))
                .anyMatch(link -> link.followed() && link.retiredTopics().contains(OWN));
    }

    /** The same for a topic to close at a lost source, from format version 9 on. */
    static void assertTopicToCloseStored(Path data) throws IOException {
        assertThat(StoredLog.metadata(data, ClusterMirrorLinkRecord.builder().build(), ClusterMirrorLinkRecord::read))
                .filteredOn(link -> link.name().equals("lost"))
                .last()
                .satisfies(link -> assertThat(link.topicsToClose()).hasSize(1));
    }

    /** The same for a share group's copied start offset, from format version 8 on. */
    static void assertQueueStored(Path data) throws IOException {
        assertThat(StoredLog.values(
                        data,
                        "__share_group_state",
                        key -> key.toString(ISO_8859_1).contains(QUEUE),
                        ShareSnapshotValue::read))
                .anyMatch(state -> state.copyRound() != 0 && state.startOffset() == VALUES.length);
    }

    private static List<ClusterMirrorTopicRecord> topicRecords(Path data) throws IOException {
        return StoredLog.metadata(data, ClusterMirrorTopicRecord.builder().build(), ClusterMirrorTopicRecord::read);
    }

    private JsonNode partition(String link, String topic) {
        return Mirrored.status(cli, link, topic).get("partitions").get(0);
    }
}
