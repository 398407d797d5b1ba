package io.flotilla.sim.objectstore;

import static io.flotilla.sim.objectstore.BackupCluster.PARTITION;
import static io.flotilla.sim.objectstore.BackupCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a partition with a compacted part, transactions and several leader epochs from its backup. */
class RestoredCopyTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static BackupCluster source;
    private static List<String> records;

    private CalmCluster cluster;
    private SimObjectStore store;

    @BeforeAll
    static void saveACluster() {
        source = new BackupCluster(Variant.RIGHT);
        source.store.fail(1);
        source.fill();
        source.purge("key7");
        source.tier.set(Map.of("cleanup.policy", "delete"));
        int leader = source.tier.leader();
        source.tier.isolate(leader);
        source.tier.failOver(leader);
        source.store.heal();
        source.tier.write(4);
        source.cluster.settle();
        source.cluster.run(4_000);
        records = source.records();
        assertThat(records).anyMatch(record -> record.endsWith("aborted"));
    }

    @BeforeEach
    void startAnother() {
        start(source.store, 4);
    }

    private void start(SimObjectStore bucket, int brokers) {
        Map<String, String> properties = new TreeMap<>(TierWorkload.PROPERTIES);
        properties.put("log.segment.bytes", "16384");
        cluster = new CalmCluster(properties);
        store = cluster.addObjectStore();
        bucket.objects().forEach((key, bytes) -> store.objects().put(key, bytes.clone()));
        cluster.start(brokers);
        cluster.run(1_000);
    }

    private List<String> restore(Origin from) {
        var request = RestoreTopicRequest.builder()
                .name(TOPIC)
                .clusterId(from.clusterId())
                .topicId(from.topicId())
                .build();
        RestoreTopicResponse response =
                cluster.await(cluster.call(3, request, 0, RestoreTopicResponse.class, Function.identity()));
        assertThat(response.errorMessage()).isNull();
        return response.partitions().get(0).problems();
    }

    private Replica leader() {
        cluster.runUntil(() -> cluster.leaderOf(PARTITION) != 0);
        return TransactionCluster.replica(cluster.broker(cluster.leaderOf(PARTITION)), PARTITION);
    }

    private List<String> restored() {
        return BackupCluster.records(leader(), cluster::runUntil);
    }

    private void moveTo(int broker) {
        cluster.reassign(TOPIC, broker);
        cluster.runUntil(() -> cluster.leaderOf(PARTITION) == broker);
    }

    private List<Integer> founders() {
        return cluster.image(3).topic(TOPIC).targets().get(0);
    }

    @Test
    void everyReplicaHasTheRecordsAndNoneTheOldProducers() {
        assertThat(restore(source.origin)).isEmpty();
        assertThat(restored()).isEqualTo(records);
        assertThat(leader().term()).isGreaterThan(source.tier.log().lastTerm());
        assertThat(leader().highWatermark()).isEqualTo(source.tier.log().logEndOffset());

        int later = IntStream.rangeClosed(1, 4)
                .filter(id -> !founders().contains(id))
                .findAny()
                .orElseThrow();
        store.fail(1);
        moveTo(later);
        assertThat(restored()).isEqualTo(records);
        assertThat(leader().log().producers().size()).isZero();
    }

    @Test
    void aRestoredTopicIsSavedAgain() {
        restore(source.origin);
        Origin second = new Origin(cluster.image(3).clusterId(), leader().id().topicId(), 0);
        cluster.run(2_000);
        source.objectKeys().forEach(store.objects()::remove);

        start(store, 3);
        assertThat(restore(second)).isEmpty();
        assertThat(restored()).isEqualTo(records);
    }

    @Test
    void downloadsSurviveAFailingStoreAndPowerLosses() {
        store.slowDown(50 * SimWorld.MILLIS);
        restore(source.origin);
        store.fail(0.1);
        for (int round = 1; round <= 3; round++) {
            cluster.run(round * 300L);
            IntStream.rangeClosed(1, 4).forEach(id -> cluster.broker(id).losePower());
            IntStream.rangeClosed(1, 4).forEach(id -> cluster.broker(id).start());
            cluster.runUntil(() -> IntStream.rangeClosed(1, 4)
                    .allMatch(id -> cluster.broker(id).isReady()));
        }
        assertThat(restored()).isEqualTo(records);
    }

    @Test
    void missingAndCorruptObjectsAreNamedAndTheRestIsRestored() {
        List<RemoteObject> objects = source.saved().objects();
        RemoteObject missing = objects.get(0);
        RemoteObject corrupt = objects.get(2);
        store.objects().remove(missing.copyKey());
        store.objects().get(corrupt.copyKey())[100] ^= 1;

        assertThat(restore(source.origin)).hasSize(2).first().asString().contains(missing.copyKey() + " is missing");
        assertThat(restored())
                .isEqualTo(records.stream()
                        .filter(record -> {
                            long offset = Long.parseLong(record.substring(0, record.indexOf(' ')));
                            // A block has two of these batches.
                            return offset >= missing.endOffset()
                                    && (offset < corrupt.baseOffset() || offset > corrupt.baseOffset() + 1);
                        })
                        .toList());
        assertThat(restore(source.origin)).hasSize(3).last().asString().contains(corrupt.copyKey() + " fails its CRC");
    }

    @Test
    void aReplicaThatAloneFindsCorruptionCopiesTheLeader() {
        downloadInTurnWithCorruptionFor(1);
        moveTo(founders().get(1));

        assertThat(restored()).isEqualTo(records);
    }

    @Test
    void nobodyLeadsIfOnlyTheFirstReplicaFindsCorruption() {
        downloadInTurnWithCorruptionFor(0);

        assertThat(cluster.leaderOf(PARTITION)).isZero();
        assertThat(cluster.broker(founders().get(2))
                        .broker()
                        .replicas()
                        .damaged()
                        .values())
                .singleElement()
                .asString()
                .contains("restore it again");
        assertThat(restore(source.origin))
                .singleElement()
                .asString()
                .contains(source.objectKeys().get(1));
    }

    private void downloadInTurnWithCorruptionFor(int unlucky) {
        store.slowDown(200 * SimWorld.MILLIS);
        restore(source.origin);
        cluster.runUntil(() ->
                IntStream.rangeClosed(1, 4).allMatch(id -> cluster.image(id).topic(TOPIC) != null));
        List<SimBroker> brokers = founders().stream().map(cluster::broker).toList();
        brokers.stream().skip(1).forEach(SimBroker::losePower);
        store.heal();
        String key = source.objectKeys().get(1);
        byte[] whole = store.objects().get(key);
        for (int turn = 0; turn < brokers.size(); turn++) {
            store.objects().put(key, turn == unlucky ? Arrays.copyOf(whole, whole.length / 2) : whole);
            if (turn > 0) {
                brokers.get(turn).start();
                cluster.runUntil(brokers.get(turn)::isReady);
            }
            cluster.run(3_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateReplicaCopiesTheLeaderIfAnObjectHasChanged(boolean isGone) {
        store.slowDown(200 * SimWorld.MILLIS);
        restore(source.origin);
        cluster.runUntil(() -> cluster.image(3).topic(TOPIC) != null);
        SimBroker late = cluster.broker(founders().get(1));
        late.losePower();
        store.heal();
        leader();
        cluster.run(500);
        store.objects().compute(source.objectKeys().get(1), (key, bytes) -> isGone ? null : new byte[bytes.length]);

        late.start();
        cluster.runUntil(late::isReady);
        moveTo(late.id());
        assertThat(restored()).isEqualTo(records);
    }
}
