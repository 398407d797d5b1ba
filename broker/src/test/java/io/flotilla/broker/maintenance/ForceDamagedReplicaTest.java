package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.data.DamageFixture;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.Remains;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A damaged replica that nobody else can mend stays closed until somebody says that it is to go on with what is left. */
class ForceDamagedReplicaTest extends DamageFixture {
    private static final PartitionId PARTITION = new PartitionId(TestCluster.topicId(TestCluster.TOPIC), 0);

    private CompletableFuture<ForceReplicaResponse> force(int term) {
        ForceReplicaRequest request = ForceReplicaRequest.builder()
                .topicId(PARTITION.topicId())
                .partition(0)
                .term(term)
                .lastIndex(-1)
                .build();
        return client.ask(
                new ForceReplicaHandler(cluster.broker(1).replicas(), cluster::image, cluster.loop, List::of),
                0,
                request);
    }

    private ForceReplicaResponse recover() {
        CompletableFuture<ForceReplicaResponse> answer = force(-1);
        cluster.await(answer::isDone);
        assertThat(answer.join().errorMessage()).isNull();
        return answer.join();
    }

    /** Writes two records more, and damages the first of them while the broker is down. */
    private void produceAndDamage() throws IOException {
        long end = end();
        cluster.produce(1, Batches.of("b"));
        cluster.produce(1, Batches.of("c"));
        cluster.broker(1).markCommitted();
        cluster.kill(1);
        damage(end);
        cluster.start(1);
        cluster.loop.advance(60_000);
        assertThat(cluster.replica(1)).as("nothing is given up unasked").isNull();
        assertThat(cluster.broker(1).replicas().remains(PARTITION)).isEqualTo(new Remains(0, 1, 3));
    }

    @Test
    void theOnlyReplicaGoesOnWithWhatComesBeforeTheDamage() throws IOException {
        produceAlone();
        int term = cluster.replica(1).term();
        produceAndDamage();

        ForceReplicaResponse forced = recover();
        assertThat(forced.highWatermark()).isEqualTo(1);
        assertThat(forced.term()).as("whoever read on is to notice").isGreaterThan(RecoveryTerms.lastBeforeGap(term));
        assertThat(cluster.broker(1).replicas().damaged()).isEmpty();
        assertThat(disk().list(LOG)).anyMatch(name -> name.endsWith(".quarantine"));
        cluster.produce(1, Batches.of("d"));
        cluster.kill(1);
        cluster.start(1);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:a", "1:d");
    }

    @Test
    void theOnlyReplicaTakesInOthersAfterwards() throws IOException {
        produceAlone();
        produceAndDamage();
        recover();
        cluster.reassign(1, 2);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.losePower();
        cluster.startAll();
        cluster.produce(cluster.awaitLeader(), Batches.of("d"));
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(2)).containsExactly("0:a", "1:d");
    }

    @Test
    void theOnlyReplicaBeginsAnewWhereItsLogIsGone() throws IOException {
        produceAlone();
        cluster.broker(1).markCommitted();
        cluster.kill(1);
        SmallFiles.deleteDirectory(disk(), LOG);
        cluster.start(1);
        cluster.loop.advance(60_000);
        assertThat(cluster.leader()).as("nothing is given up unasked").isNull();

        assertThat(recover().highWatermark()).isZero();
        cluster.produce(1, Batches.of("d"));
        cluster.kill(1);
        cluster.start(1);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:d");
    }

    @Test
    void theOnlyReplicaKeepsItsOffsetsWithoutSnapshotsAndRecords() throws IOException {
        produceAlone();
        cluster.deleteRecords(1, 1);
        cluster.broker(1).markCommitted();
        cluster.kill(1);
        for (String name : disk().list(LOG)) {
            if (name.endsWith(".snapshot")) {
                disk().delete(LOG.resolve(name));
            }
        }
        cluster.start(1);

        cluster.produce(cluster.awaitLeader(), Batches.of("d"));
        assertThat(cluster.records(1)).containsExactly("1:d");
    }

    /** Others could mend it, and are lost for good. */
    @Test
    void theLastOfThreeGoesOnWithWhatComesBeforeTheDamage() throws IOException {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        long end = end();
        cluster.produce(leader, Batches.of("b"));
        cluster.awaitEqualReplicas();
        cluster.broker(1).markCommitted();
        for (int broker = 1; broker <= TestCluster.BROKERS; broker++) {
            cluster.kill(broker);
        }
        damage(end);
        cluster.start(1);
        cluster.loop.advance(60_000);
        assertThat(cluster.replica(1)).isNull();

        assertThat(recover().highWatermark()).isEqualTo(1);
        cluster.produce(1, Batches.of("d"));
        assertThat(cluster.records(1)).containsExactly("0:a", "1:d");
    }

    /** Who decided was shown something else. */
    @Test
    void whatWasOpenWhenItWasLookedAtIsLeftAlone() throws IOException {
        produceAlone();
        produceAndDamage();
        assertThat(force(7).join().errorMessage()).contains("no open replica");
        assertThat(cluster.replica(1)).isNull();
    }
}
