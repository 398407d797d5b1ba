package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.oracles.TierOracle;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Uploads, retention and sweeps in a cluster. {@link TierOracle} checks every step. */
class TieredStorageTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @EnumSource
    void correctBrokersPass(TierScenario scenario) {
        scenario.run(Variant.RIGHT);
    }

    @Test
    void eachByteIsUploadedOnceAndANewReplicaCopiesOnlyTheLocalTail() {
        TierCluster tier = new TierCluster(4, Variant.RIGHT);
        tier.writeHistory();
        move(tier, List.of(4));
        tier.await(() -> tier.leader() == 4);

        assertThat(tier.log().logStartOffset()).isZero();
        assertThat(tier.log().segments().get(0).baseOffset()).isPositive();
        tier.write(2);
        tier.check();
        assertThat(counter(tier, "flotilla_remote_uploaded_bytes"))
                .isEqualTo(tier.log().manifest().sizeInBytes());
    }

    @Test
    void anOpenTransactionHoldsUploadsBack() {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        tier.write(1);
        long stable = tier.log().logEndOffset();
        tier.cluster.write(tier.partition);
        tier.cluster.run(1_000);

        assertThat(tier.log().manifest().endOffset()).isEqualTo(stable);
        tier.cluster.abort();
        tier.check();
    }

    @Test
    void anOutageKeepsLeaderAndLocalDataAndItsOrphansAreSwept() {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        int term = tier.log().lastTerm();
        tier.store.fail(1);
        tier.write(12);

        assertThat(tier.log().lastTerm()).isEqualTo(term);
        assertThat(tier.log().localStartOffset()).isZero();
        assertThat(tier.store.objects()).as("uploads that timed out").isNotEmpty();
        assertThat(counter(tier, "flotilla_remote_write_errors")).isPositive();
        tier.store.heal();
        tier.check();
        assertThat(tier.log().localStartOffset()).isPositive();
    }

    static List<Map<String, String>> waysToStopUploads() {
        return List.of(
                Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"),
                Map.of("remote.log.copy.disable", "true", "local.retention.bytes", "-2", "local.retention.ms", "-2"));
    }

    @ParameterizedTest
    @MethodSource("waysToStopUploads")
    void orphansAreSweptIfUploadsStopBeforeTheFirstOneCommits(Map<String, String> settings) {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        // A leader reads the saved manifest before its first upload.
        tier.cluster.run(500);
        tier.store.fail(1);
        tier.write(12);
        assertThat(tier.set(settings)).isEqualTo(ErrorCode.NONE);
        tier.cluster.run(1_000);
        assertThat(tier.store.objects().keySet()).anyMatch(key -> key.endsWith(".records"));

        tier.store.heal();
        tier.check();
        assertThat(tier.log().manifest().isUsed()).isFalse();
        assertThat(tier.store.objects().keySet()).noneMatch(key -> key.endsWith(".records"));
    }

    @Test
    void aCopyLagDelaysUploadsAndLocalRetentionWaitsForThem() {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        assertThat(tier.set(Map.of("remote.copy.lag.ms", "6000", "local.retention.ms", "5999")))
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(tier.set(Map.of(
                        "remote.copy.lag.ms", "6000", "local.retention.ms", "6000", "local.retention.bytes", "-1")))
                .isEqualTo(ErrorCode.NONE);
        tier.write(6);
        tier.cluster.run(1_000);
        assertThat(tier.log().manifest().objects()).isEmpty();

        tier.store.fail(1);
        tier.cluster.run(8_000);
        assertThat(tier.log().localStartOffset()).isZero();
        tier.store.heal();
        tier.await(() -> tier.log().localStartOffset() == tier.log().logEndOffset());
        assertThat(tier.log().logStartOffset()).isZero();
        tier.check();
    }

    @Test
    void localRetentionBySizeEndsACopyLagEarly() {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        assertThat(tier.set(Map.of("remote.copy.lag.ms", "3600000", "local.retention.bytes", "1000")))
                .isEqualTo(ErrorCode.NONE);
        tier.write(12);
        tier.cluster.run(2_000);

        assertThat(tier.log().localStartOffset())
                .isPositive()
                .isEqualTo(tier.log().manifest().endOffset());
        assertThat(tier.log().manifest().endOffset()).isLessThan(tier.log().logEndOffset());
        assertThat(tier.log().sizeInBytes() - tier.log().segments().get(0).sizeInBytes())
                .isLessThan(1000);
        tier.set(Map.of("remote.copy.lag.bytes", "0"));
        tier.check();
    }

    /** KAFKA-20732: the newest objects repeat local records. */
    @Test
    void retentionCountsEachByteOnceUnderANewLeader() {
        TierCluster tier = TierCluster.withQuickCuts();
        tier.set(Map.of("local.retention.bytes", "-2"));
        tier.write(6);
        tier.cluster.settle();
        tier.set(Map.of("retention.bytes", String.valueOf(tier.log().sizeInBytes())));
        int leader = tier.leader();
        tier.isolate(leader);
        tier.failOver(leader);
        tier.cluster.run(2_000);

        assertThat(tier.log().logStartOffset()).isZero();
        tier.allowDeletion();
        tier.write(4);
        tier.check();
        assertThat(tier.log().logStartOffset()).isPositive();
    }

    /** Redpanda's issue 8945. */
    @Test
    void uploadsGoOnAfterRetentionHasTakenEveryObjectEvenIfTheStoreRefusesDeletions() {
        TierCluster tier = TierCluster.withQuickCuts();
        tier.cluster.call(
                1,
                ConfigRequests.allBrokers(Map.of("remote.storage.delete.delay.ms", "0")),
                IncrementalAlterConfigsResponse.class);
        tier.writeHistory();
        tier.allowDeletion();
        tier.store.refuseDeletes();
        tier.set(Map.of("retention.ms", "1"));
        tier.await(() -> tier.log().logStartOffset() == tier.log().logEndOffset());
        tier.set(Map.of("retention.ms", "-1"));
        long start = tier.log().logStartOffset();
        tier.write(2);
        tier.await(() -> tier.log().manifest().endOffset() == tier.log().logEndOffset());

        assertThat(tier.log().manifest().objects().get(0).baseOffset()).isEqualTo(start);
        tier.store.heal();
        tier.check();
    }

    @Test
    void switchingOffNeedsConsentAndDeletesWhatIsOnlyRemote() {
        TierCluster tier = TierCluster.withQuickCuts();
        tier.writeHistory();
        assertThat(tier.set(Map.of("remote.storage.enable", "false"))).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(tier.set(Map.of("cleanup.policy", "compact"))).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(tier.set(Map.of("retention.bytes", "0"))).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(tier.set(Map.of("remote.log.copy.disable", "true"))).isEqualTo(ErrorCode.INVALID_CONFIG);
        tier.allowDeletion();
        assertThat(tier.set(TierWorkload.SWITCHED_OFF)).isEqualTo(ErrorCode.NONE);
        tier.await(() -> tier.store.objects().keySet().stream().noneMatch(key -> key.endsWith(".records")));

        PartitionLog log = tier.log();
        assertThat(log.logStartOffset()).isPositive().isEqualTo(log.localStartOffset());
        tier.set(TierWorkload.TIERED);
        tier.writeHistory();
        tier.check();
    }

    @Test
    void aDeletedTopicLosesItsObjectsDespiteAnOutageAndARestartButOtherClustersKeepTheirs() {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        tier.writeHistory();
        Origin own = tier.log().manifest().objects().get(0).origin();
        String foreign = new Origin("another", own.topicId(), 0).prefix() + new ObjectName(0, 1, 1, 1);
        tier.store.objects().put(foreign, new byte[1]);
        tier.cluster.run(1_500);
        tier.store.refuseDeletes();
        DeleteTopicsRequest deletion = DeleteTopicsRequest.builder()
                .topics(List.of(
                        DeleteTopicsRequest.Topic.builder().name("tiered").build()))
                .build();
        tier.cluster.call(1, deletion, DeleteTopicsResponse.class);
        tier.cluster.brokers.all().forEach(SimBroker::kill);
        tier.store.heal();
        tier.cluster.brokers.all().forEach(SimBroker::start);
        SimBroker broker = tier.cluster.brokers.broker(1);
        tier.await(() ->
                broker.isReady() && broker.broker().image().remoteDeletions().isEmpty());

        assertThat(tier.store.objects().keySet()).contains(foreign).noneMatch(key -> key.startsWith(own.prefix()));
    }

    @Test
    void sweepsSpareOnlyTheObjectsFromBeforeAForcedRecovery() {
        TierCluster tier = new TierCluster(5, Variant.RIGHT);
        tier.writeHistory();
        RemoteObject known = tier.log().manifest().objects().get(0);
        tier.cluster.brokers.broker(2).kill();
        tier.cluster.brokers.broker(3).kill();
        tier.cluster.run(3_000);
        // The last upload of a leader that the survivor did not hear of.
        String lost = known.origin().prefix() + new ObjectName(1_000, 1_100, known.term(), 1);
        tier.store.objects().put(lost, new byte[1]);
        recover(tier, 1);

        assertThat(tier.replica(1).isLeading()).isTrue();
        String orphan = known.origin().prefix()
                + new ObjectName(1_000, 1_100, tier.replica(1).term(), 1);
        tier.store.objects().put(orphan, new byte[1]);
        tier.await(() -> !tier.store.objects().containsKey(orphan));
        assertThat(tier.store.objects()).containsKey(lost);
    }

    /** An older term's object at offsets that this log filled later holds other records, so a trim of this log does not free it. */
    @Test
    void aTrimFreesOnlyTheObjectsWhoseRecordsTheRecoveredLogHad() {
        TierCluster tier = new TierCluster(5, Variant.RIGHT);
        tier.writeHistory();
        RemoteObject known = tier.log().manifest().objects().get(0);
        tier.cluster.brokers.broker(2).kill();
        tier.cluster.brokers.broker(3).kill();
        tier.cluster.run(3_000);
        recover(tier, 1);
        String shared = known.origin().prefix() + new ObjectName(0, 1, known.term(), 1);
        String lost = known.origin().prefix() + new ObjectName(0, 1, known.term() - 1, 1);
        tier.store.objects().put(shared, new byte[1]);
        tier.store.objects().put(lost, new byte[1]);
        tier.cluster.run(2_000);

        tier.allowDeletion();
        Replica leader = tier.replica(1);
        leader.loop().execute(() -> leader.retention().deleteBelow(1, Long.MAX_VALUE / 2, result -> {}));
        tier.await(() -> !tier.store.objects().containsKey(shared));
        tier.cluster.run(3_000);

        assertThat(tier.store.objects()).containsKey(lost);
    }

    @Test
    void aSurvivorWithANewerManifestThanTheRecoveredLeaderTakesTheLeaders() {
        TierCluster tier = new TierCluster(7, Variant.RIGHT, List.of(3, 4, 5, 6, 7));
        tier.writeHistory();
        tier.isolate(6);
        tier.write(3);
        tier.await(() -> tier.log().firstIndex() > tier.replica(6).log().lastIndex() + 1);
        tier.set(Map.of("local.retention.bytes", "1000000"));
        tier.cluster.run(1_000);
        tier.store.fail(1);
        tier.cluster.write(tier.partition);
        tier.cluster.commit();
        tier.cluster.run(500);
        PartitionLog behind = tier.replica(5).log();
        tier.isolate(5);
        tier.store.heal();
        tier.await(() -> tier.log().manifest().index() > behind.lastIndex());

        // Broker 6 gets the newest manifest with a snapshot, but not the entries that led to it.
        tier.reconnect(6, List.of(1, 2, 3, 4, 7));
        tier.await(() -> tier.replica(6).log().manifest().index() > behind.lastIndex());
        tier.isolate(6);
        List.of(3, 4, 7).forEach(id -> tier.cluster.brokers.broker(id).kill());
        tier.cluster.run(3_000);
        tier.cluster.network.unblockAll();
        tier.cluster.run(1_000);
        recover(tier, 5);
        move(tier, List.of(5, 6));

        tier.await(() -> tier.replica(6) != null && tier.replica(6).log().committedIndex() == behind.lastIndex());
        assertThat(tier.replica(6).log().manifest()).isEqualTo(behind.manifest());
        assertThat(behind.manifest().endOffset()).isEqualTo(behind.logEndOffset());
    }

    private static void move(TierCluster tier, List<Integer> replicas) {
        AlterPartitionReassignmentsRequest move = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                        "tiered", List.of(new AlterPartitionReassignmentsRequest.Partition(0, replicas)))))
                .build();
        tier.cluster.call(1, move, AlterPartitionReassignmentsResponse.class);
    }

    private static void recover(TierCluster tier, int broker) {
        Replica survivor = tier.replica(broker);
        tier.cluster.brokers.oracle().rebase(survivor.id(), survivor.log().committedIndex());
        ForceReplicaRequest recovery = ForceReplicaRequest.builder()
                .topicId(survivor.id().topicId())
                .term(survivor.term())
                .lastIndex(survivor.log().lastIndex())
                .build();
        assertThat(tier.cluster
                        .call(broker, recovery, ForceReplicaResponse.class)
                        .errorMessage())
                .isNull();
        tier.cluster.run(3_000);
    }

    private static long counter(TierCluster tier, String name) {
        return tier.cluster.brokers.broker(1).metrics().counter(name, "unused").value();
    }
}
