package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.KeptCut;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCut;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores a compacted partition to cuts that its cluster has kept. {@link TimeSimulationTest} compares the records. */
@NullMarked
class ChosenCutTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final BackupCluster source =
            new BackupCluster(new TransactionCluster(3, Variant.RIGHT, Protocol.V2, properties()));
    private final UUID backupId = image().backupId();

    private static Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>(TierWorkload.PROPERTIES);
        properties.put("remote.storage.backup.interval.ms", "200");
        properties.put("remote.storage.delete.delay.ms", "600000");
        return properties;
    }

    private MetadataImage image() {
        return source.cluster.brokers.broker(1).broker().image();
    }

    /** Writes a record, and returns the time of the first cut with it. */
    private long putAndCut(String value) {
        source.put("key", value);
        long end = source.tier.log().logEndOffset();
        source.tier.await(() -> newestCut().stream()
                .flatMap(cut -> cut.topics().stream())
                .filter(topic -> topic.topicId().equals(source.origin.topicId()))
                .anyMatch(topic ->
                        topic.covered() && topic.partitions().getFirst().endOffset() == end));
        return newestCut().orElseThrow().takenMs();
    }

    private Optional<SavedCut> newestCut() {
        return source.store
                .inspect(objects -> new CutHistory(objects, source.origin.clusterId(), backupId).before(Long.MAX_VALUE))
                .map(KeptCut::cut);
    }

    private RescueTopicRequest.Builder copy(long cutMs) {
        return RescueTopicRequest.builder()
                .name(BackupCluster.TOPIC)
                .clusterId(source.origin.clusterId())
                .topicId(source.origin.topicId())
                .newName("copy")
                .cutMs(cutMs);
    }

    private RescueTopicResponse send(RescueTopicRequest.Builder request) {
        return source.cluster.call(1, request.build(), RescueTopicResponse.class);
    }

    private RestoreTopicRequest.Builder restore(long cutMs) {
        return RestoreTopicRequest.builder()
                .name(BackupCluster.TOPIC)
                .clusterId(source.origin.clusterId())
                .topicId(source.origin.topicId())
                .atCut(true)
                .cutMs(cutMs);
    }

    private static RestoreTopicResponse send(CalmCluster cluster, RestoreTopicRequest.Builder request) {
        return cluster.await(cluster.call(3, request.build(), 0, RestoreTopicResponse.class, Function.identity()));
    }

    private CalmCluster successor() {
        CalmCluster cluster = new CalmCluster(TierWorkload.PROPERTIES);
        SimObjectStore store = cluster.addObjectStore();
        source.store.objects().forEach((key, bytes) -> store.objects().put(key, bytes.clone()));
        cluster.start(3);
        cluster.run(1_000);
        return cluster;
    }

    @Test
    void aCopyOfAnotherTimeIsNoRepetition() {
        long first = putAndCut("good");
        long second = putAndCut("bad");

        assertThat(send(copy(first)).partitions().getFirst().endOffset()).isOne();
        assertThat(send(copy(first)).existed()).isTrue();
        assertThat(send(copy(second)).errorCode()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS.code());
    }

    @Test
    void aTimeBetweenTwoCutsNamesNeither() {
        long first = putAndCut("good");
        putAndCut("bad");

        assertThat(send(copy(first + 1)).errorMessage()).contains("has no cut of");
    }

    @Test
    void aCopyTakesTheSettingsOfThenOnRequest() {
        source.tier.set(Map.of("max.message.bytes", "9999"));
        long cutMs = putAndCut("good");
        source.tier.set(Map.of("max.message.bytes", "8888", "cleanup.policy", "delete"));
        putAndCut("bad");

        send(copy(cutMs).withSettings(true));
        send(copy(cutMs).newName("plain"));

        source.tier.await(() -> image().topic("plain") != null);
        assertThat(image().topic("copy").configs())
                .containsEntry("max.message.bytes", "9999")
                .containsEntry("cleanup.policy", "compact");
        assertThat(image().topic("plain").configs())
                .doesNotContainKey("max.message.bytes")
                .containsEntry("cleanup.policy", "delete");
    }

    @Test
    void aBackupThatWasSwitchedOffSinceStillReturns() {
        long cutMs = putAndCut("good");
        source.tier.set(Map.of("backup.enable", "false"));
        source.tier.await(() -> source.saved().objects().isEmpty());
        source.cluster.run(1_000);

        RescueTopicResponse response = send(copy(cutMs));

        assertThat(response.errorMessage()).isNull();
        assertThat(response.partitions().getFirst().endOffset()).isOne();
        assertThat(response.partitions().getFirst().problems()).isEmpty();
    }

    @Test
    void aClusterRestoresNoTopicOfItsOwnInPlace() {
        long cutMs = putAndCut("good");
        var deletion = DeleteTopicsRequest.builder()
                .topics(List.of(new DeleteTopicsRequest.Topic(null, source.origin.topicId())))
                .timeoutMs(3_000)
                .build();
        source.cluster.call(1, deletion, DeleteTopicsResponse.class);
        source.cluster.run(500);

        assertThat(source.cluster
                        .call(1, restore(cutMs).build(), RestoreTopicResponse.class)
                        .errorMessage())
                .contains("only under new names");
        assertThat(send(copy(cutMs)).errorMessage()).isNull();
    }

    @Test
    void aRestoredTopicRulesOutOtherTimesAndContinuesNoTable() {
        long first = putAndCut("good");
        long second = putAndCut("bad");
        CalmCluster cluster = successor();

        assertThat(send(cluster, restore(first)).partitions().getFirst().endOffset())
                .isOne();

        cluster.runUntil(() -> cluster.image(3).topic(BackupCluster.TOPIC) != null);
        assertThat(cluster.image(3)
                        .restoreOf(cluster.image(3).topic(BackupCluster.TOPIC).id())
                        .endOffsets())
                .isEmpty();
        assertThat(send(cluster, restore(first)).existed()).isTrue();
        assertThat(List.of(second, 0L))
                .allSatisfy(other -> assertThat(send(cluster, restore(other)).errorMessage())
                        .contains("--until-time " + Instant.ofEpochMilli(first)));
    }

    @Test
    void aRestoreOfTheNewestStateRulesOutATime() {
        long cutMs = putAndCut("good");
        CalmCluster cluster = successor();

        assertThat(send(cluster, restore(0)).errorMessage()).isNull();
        assertThat(send(cluster, restore(cutMs)).errorMessage()).contains("its newest state");
    }

    @Test
    void aMissingObjectFailsTheRestore() {
        long cutMs = putAndCut("good");
        source.objectKeys().forEach(source.store.objects()::remove);
        CalmCluster cluster = successor();

        assertThat(send(cluster, restore(cutMs)).errorMessage()).contains("missing");
        assertThat(cluster.image(3).topic(BackupCluster.TOPIC)).isNull();
    }
}
