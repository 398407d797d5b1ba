package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.index.EpochEnd;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The replicas of a restored partition, whose history is offsets 5 to 19 in leader epochs 3 and 7. */
class RestoredPartitionTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final Origin SOURCE = new Origin("lost", new UUID(1, 1), 0);
    private static final String PARTITION = "orders-0";
    private static final List<RemoteObject> OBJECTS = List.of(object(0, 3), object(10, 7));

    private final CalmCluster cluster = new CalmCluster(TierWorkload.PROPERTIES);
    private final SimObjectStore store = cluster.addObjectStore();

    private static RemoteObject object(long baseOffset, int term) {
        return new RemoteObject(SOURCE, baseOffset, baseOffset + 10, term, 0, 1, 0, 0, 0);
    }

    @BeforeEach
    void saveALostCluster() throws IOException {
        for (RemoteObject object : List.of(OBJECTS.get(0), OBJECTS.get(1), object(20, 7))) {
            store.put(object.key(), ObjectStore.Content.of(new byte[1]));
        }
        List<SavedTopic.Config> tiered = List.of(new SavedTopic.Config("remote.storage.enable", "true"));
        Manifest manifest = new Manifest(40, 7, OBJECTS, List.of(new EpochStart(3, 0), new EpochStart(7, 10)), 20, 10);
        Backups backups = new Backups(store);
        backups.saveTopic(
                new FolderWriter(0),
                "lost",
                SOURCE.topicId(),
                Revision.ONLY,
                SavedTopic.builder()
                        .name("orders")
                        .partitions(1)
                        .replicationFactor((short) 3)
                        .configs(tiered)
                        .retentionMs(-1)
                        .retentionBytes(-1)
                        .build());
        backups.savePartition(SOURCE, Revision.ONLY, new SavedPartition(5, manifest));
        cluster.start(3);
    }

    private CompletableFuture<RestoreTopicResponse> restore(boolean dryRun) {
        RestoreTopicRequest request = new RestoreTopicRequest(
                "orders", "lost", SOURCE.topicId(), (short) -1, dryRun, true, false, false, false, 0, false, 0);
        return cluster.call(3, request, 0, RestoreTopicResponse.class, Function.identity());
    }

    private Set<String> topicKeys() {
        return store.objects().keySet().stream()
                .filter(key -> !key.contains("/-cluster."))
                .collect(Collectors.toSet());
    }

    private void assertLeaderHasTheHistory() {
        cluster.runUntil(() -> cluster.leaderOf(PARTITION) != 0);
        PartitionLog log = TransactionCluster.replica(cluster.broker(cluster.leaderOf(PARTITION)), PARTITION)
                .log();
        assertThat(log.logStartOffset()).isEqualTo(5);
        assertThat(log.logEndOffset()).as("without the orphan").isEqualTo(20);
        assertThat(log.manifest().objects()).isEqualTo(OBJECTS);
        assertThat(log.lastTerm()).isGreaterThan(7);
        assertThat(log.endOffsetForEpoch(3)).isEqualTo(new EpochEnd(3, 10));
        assertThat(log.endOffsetForEpoch(7)).isEqualTo(new EpochEnd(7, 20));
    }

    @Test
    void nobodyLeadsBeforeItHasTheHistory() {
        CompletableFuture<RestoreTopicResponse> restored = restore(false);
        cluster.runUntil(() ->
                IntStream.rangeClosed(1, 3).anyMatch(id -> cluster.image(id).topic("orders") != null));
        store.fail(1);
        cluster.run(5_000);
        assertThat(cluster.await(restored).errorCode()).isZero();
        assertThat(cluster.leaderOf(PARTITION)).isZero();
        assertThat(cluster.broker(1).broker().replicas().damaged().values())
                .singleElement()
                .asString()
                .contains("object store");

        cluster.broker(1).losePower();
        cluster.broker(1).start();
        store.heal();
        cluster.runUntil(cluster.broker(1)::isReady);
        assertLeaderHasTheHistory();
    }

    @Test
    void aRestoreThatFailsCreatesNothingAndCanBeRepeated() {
        store.fail(1);
        assertThat(cluster.await(restore(false)).errorCode()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
        assertThat(cluster.image(3).topic("orders")).isNull();

        store.heal();
        assertThat(cluster.await(restore(false)).existed()).isFalse();
        assertLeaderHasTheHistory();
        assertThat(cluster.await(restore(false)).existed()).isTrue();
    }

    @Test
    void laterReplicasAndRestartsNeedNoStore() {
        cluster.await(restore(false));
        assertLeaderHasTheHistory();
        store.fail(1);
        cluster.runUntil(cluster.add(CalmCluster.VOTERS)::isReady);
        AlterPartitionReassignmentsRequest move = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                        "orders", List.of(new AlterPartitionReassignmentsRequest.Partition(0, List.of(4))))))
                .build();
        cluster.ask(move, AlterPartitionReassignmentsResponse.class, AlterPartitionReassignmentsResponse::errorCode);
        cluster.runUntil(() -> cluster.leaderOf(PARTITION) == 4);
        assertLeaderHasTheHistory();

        cluster.broker(4).losePower();
        cluster.broker(4).start();
        cluster.runUntil(cluster.broker(4)::isReady);
        assertLeaderHasTheHistory();
    }

    @Test
    void everyMissingObjectIsAProblem() {
        byte[] first = store.objects().remove(OBJECTS.get(0).key());
        RestoreTopicResponse.Partition shorter =
                cluster.await(restore(true)).partitions().get(0);
        assertThat(shorter.startOffset()).isEqualTo(10);
        assertThat(shorter.problems())
                .contains("only 10 of 15 saved offsets return")
                .first()
                .asString()
                .contains(OBJECTS.get(0).key());

        store.objects().put(OBJECTS.get(0).key(), first);
        store.objects().remove(OBJECTS.get(1).key());
        assertThat(cluster.await(restore(true)).partitions().get(0).problems())
                .contains("only 5 of 15 saved offsets return")
                .first()
                .asString()
                .contains(OBJECTS.get(1).key());
    }

    @Test
    void aDryRunWritesNothingAndDeletingTheTopicLeavesItsSourceAlone() {
        Set<String> before = topicKeys();
        assertThat(cluster.await(restore(true)).partitions().get(0).endOffset()).isEqualTo(20);
        assertThat(topicKeys()).isEqualTo(before);

        cluster.await(restore(false));
        cluster.run(5_000);
        assertThat(topicKeys()).containsAll(before).hasSize(before.size() + 3);
        DeleteTopicsRequest delete = DeleteTopicsRequest.builder()
                .topics(List.of(
                        DeleteTopicsRequest.Topic.builder().name("orders").build()))
                .build();
        cluster.ask(
                delete,
                DeleteTopicsResponse.class,
                response -> response.responses().get(0).errorCode());
        cluster.run(5_000);
        assertThat(topicKeys()).isEqualTo(before);
    }
}
