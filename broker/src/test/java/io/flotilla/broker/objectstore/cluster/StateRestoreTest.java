package io.flotilla.broker.objectstore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.Controllers;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterDeletedTopicRecord;
import io.flotilla.wire.message.ClusterFeaturesRecord;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SavedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StateRestoreTest {
    private static final ConfigLayers WITH_USERS =
            new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(Map.of("backup.users.enable", "true")));
    private static final ConfigLayers DEFAULTS = new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    private final Controllers lost = cluster();
    private final Controllers fresh = cluster();

    private static Controllers cluster() {
        Controllers cluster = Controllers.withBrokers(1);
        write(cluster, new ClusterFeaturesRecord(1, List.of(new ClusterFeaturesRecord.Level("flotilla.version", (short)
                5))));
        return cluster;
    }

    private static void write(Controllers cluster, Message... records) {
        cluster.run(machine ->
                new Outcome<>(Stream.of(records).map(RecordType::encode).toList(), true));
    }

    /** A new type does not compile until it has an example here or a reason to be left out. */
    private static List<Message> examples(RecordType type) {
        return switch (type) {
            case ACL -> List.of(acl("orders", true));
            case QUOTA -> List.of(quota(1_000));
            case SCRAM_KEY -> List.of(new ClusterScramKeyRecord(new byte[32]));
            case SCRAM_CREDENTIAL -> List.of(user("ann", 1));
            case CONFIG ->
                List.of(
                        setting("log.retention.ms", "1000"),
                        new ClusterConfigRecord(ConfigResource.GROUP, "workers", "share.auto.offset.reset", "earliest"),
                        new ClusterConfigRecord(ConfigResource.CLIENT_METRICS, "all", "metrics", "*"));
            // The caller restores topics from their definitions.
            case TOPIC, PARTITIONS, TOPIC_STATE, RESTORE -> List.of();
            // They only remove or repeat other records.
            case TOPIC_REMOVAL, DELETED_TOPIC, REMOTE_DELETION, SCRAM_REMOVAL, SNAPSHOT_PART -> List.of();
            // The new cluster has its own identity, brokers and placement.
            case CLUSTER_ID,
                    FEATURES,
                    PRODUCER_IDS,
                    BROKER,
                    BROKER_REMOVAL,
                    BROKER_STATE,
                    DISKS_STATE,
                    VOTERS,
                    ASSIGNMENT,
                    RECOVERY,
                    PIN,
                    REBALANCE -> List.of();
            // A link needs the brokers' properties, and must not start by itself.
            case MIRROR_LINK, MIRROR_LINK_REMOVAL, MIRROR_TOPIC -> List.of();
        };
    }

    private static Message acl(String topic, boolean allows) {
        return new ClusterAclRecord(
                false, (byte) 2, topic, (byte) 3, "User:ann", "*", (byte) 3, (byte) (allows ? 3 : 2), null);
    }

    private static Message quota(double rate) {
        return new ClusterQuotaRecord("ann", null, null, "producer_byte_rate", rate, false);
    }

    private static Message user(String name, int mechanism) {
        return new ClusterScramCredentialRecord(
                name, (byte) mechanism, 4096, new byte[] {1}, new byte[] {2}, new byte[] {3}, 0);
    }

    private static Message setting(String name, String value) {
        return new ClusterConfigRecord(ConfigResource.BROKER, "", name, value);
    }

    private void fillLostCluster() {
        Stream.of(RecordType.values()).flatMap(type -> examples(type).stream()).forEach(record -> write(lost, record));
    }

    private StateRestore plan(ConfigLayers layers) {
        return new StateRestore(ClusterState.of(lost.image(), layers).encode(1), List.of(), fresh.image(), false);
    }

    /** Returns the refusals. */
    private List<String> restore(ConfigLayers layers) {
        List<String> refusals = new ArrayList<>();
        plan(layers)
                .parts(true, true)
                .forEach(part -> part.commands().forEach(command -> refusals.addAll(fresh.run(command))));
        return refusals;
    }

    @Test
    void everyTypeOfRecordReturnsOnceOrIsLeftOutOnPurpose() {
        int start = fresh.log.size();
        fillLostCluster();
        assertThat(restore(WITH_USERS)).isEmpty();
        assertThat(restore(WITH_USERS)).isEmpty();
        assertThat(fresh.log.stream().skip(start).map(record -> record.value()))
                .containsExactlyInAnyOrderElementsOf(lost.log.stream()
                        .skip(start)
                        .map(record -> record.value())
                        .toList());
    }

    @Test
    void secretsStayOutOfTheStoreByDefault() {
        write(lost, new ClusterScramKeyRecord(new byte[32]), user("ann", 1), setting("sasl.jaas.config", "secret"));
        SavedCluster saved = ClusterState.of(lost.image(), DEFAULTS).encode(1);
        assertThat(saved.records()).isEmpty();
        assertThat(saved.leftOut()).singleElement().asString().contains("backup.users.enable");
    }

    @Test
    void topicRulesReturnAfterTheTopics() {
        write(lost, setting("topic.rules", "[]"));
        assertThat(plan(DEFAULTS).parts(true, false))
                .allMatch(part -> part.items().isEmpty());
        assertThat(plan(DEFAULTS).parts(false, true))
                .anyMatch(part -> part.items().size() == 1);
    }

    @Test
    void whatExistsStays() {
        fillLostCluster();
        write(
                fresh,
                new ClusterScramKeyRecord(new byte[] {7}),
                user("ann", 2),
                quota(5),
                setting("log.retention.ms", "-1"));
        MetadataImage before = fresh.image();
        restore(WITH_USERS);
        assertThat(fresh.image().scramUsers()).isSameAs(before.scramUsers());
        assertThat(fresh.image().quotas()).isEqualTo(before.quotas());
        assertThat(fresh.image().clusterConfigs()).isEqualTo(before.clusterConfigs());
    }

    @Test
    void anInterruptedRestoreHasTheDenials() {
        IntStream.range(0, 600).forEach(i -> write(lost, acl("a" + i, true)));
        write(lost, acl("z", false));
        fresh.run(StatePart.acls(lost.image().acls()).commands().get(0));
        assertThat(fresh.image().acls().all()).hasSizeLessThan(600).anyMatch(acl -> !acl.allows());
        restore(DEFAULTS);
        assertThat(fresh.image().acls()).isEqualTo(lost.image().acls());
    }

    @Test
    void groupsAclsReturnWithANoteIfNoListenerReadsGroups() {
        write(
                lost,
                new ClusterAclRecord(false, (byte) 2, "t", (byte) 3, "Group:interns", "*", (byte) 3, (byte) 2, null));

        restore(WITH_USERS);

        assertThat(fresh.image().acls()).isEqualTo(lost.image().acls());
        assertThat(plan(WITH_USERS).respond(fresh.image()).leftOut())
                .singleElement()
                .asString()
                .contains("sasl.oauthbearer.groups.claim.name");
    }

    @Test
    void theOldRetentionDoesNotReachTheNewClustersOwnTopics() {
        fillLostCluster();
        write(
                fresh,
                new ClusterTopicRecord("own", new UUID(1, 1), List.of(new ClusterTopicRecord.Partition(List.of(0)))));
        restore(WITH_USERS);
        assertThat(fresh.image().clusterConfigs()).isEmpty();
        assertThat(plan(WITH_USERS).respond(fresh.image()).leftOut())
                .singleElement()
                .asString()
                .contains("log.retention.ms=1000");
    }

    @Test
    void aRefusedSettingHoldsUpNoOther() {
        write(lost, setting("from.a.newer.release", "1"), setting("message.max.bytes", "2000000"));
        assertThat(restore(DEFAULTS)).singleElement().asString().contains("from.a.newer.release");
        assertThat(fresh.image().clusterConfigs()).containsOnlyKeys("message.max.bytes");
    }

    @Test
    void ofARestoreAndTheEndOfTheWaitingTimeOnlyTheFirstCounts() {
        UUID early = keptTopic(1);
        assertThat(undelete(early)).isNull();
        fresh.run(machine -> machine.backups().release(early));
        assertThat(fresh.image().isKept(early)).isTrue();

        UUID late = keptTopic(2);
        fresh.run(machine -> machine.backups().release(late));
        assertThat(undelete(late)).contains("past its waiting time");
    }

    private UUID keptTopic(int number) {
        UUID id = new UUID(1, number);
        write(
                fresh,
                new ClusterDeletedTopicRecord(id),
                ClusterRemoteDeletionRecord.builder().topicId(id).kept(true).build());
        return id;
    }

    private String undelete(UUID id) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name("t" + id)
                .numPartitions(1)
                .replicationFactor((short) 1)
                .build();
        ClusterRestoreRecord restore = new ClusterRestoreRecord(
                new UUID(2, id.getLeastSignificantBits()), id, 1, List.of(7L), new UUID(0, 0), 0);
        return fresh.run(machine -> machine.restoreTopic(topic, restore, false)).errorMessage();
    }
}
