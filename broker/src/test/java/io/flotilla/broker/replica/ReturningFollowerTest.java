package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.wire.record.EmptyBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Broker 3 returns to its group with an old log. Broker 1 leads first. */
class ReturningFollowerTest extends RecoveryFixture {
    /** A restore may continue from a rolled-back copy, but never from one that looks lost. */
    @Test
    void aRolledBackReplicaStaysMarkedUntilItsLeaderReadmitsIt() throws IOException {
        cluster.holdMetadata(true);
        cluster.transfer(1, 2);
        stopAndMarkRolledBack();
        cluster.start(3);
        cluster.produce(2, Batches.of("a"));
        cluster.awaitEqualReplicas();
        assertThat(cluster.replica(3).quorum().isForgetful()).isTrue();
        assertThat(cluster.replica(3).isRolledBack()).as("after a commit").isTrue();

        cluster.stop(3);
        cluster.start(3);
        assertThat(cluster.replica(3).isRolledBack()).as("after a restart").isTrue();

        cluster.holdMetadata(false);
        cluster.await(() -> !cluster.replica(3).isRolledBack());
        assertThat(cluster.replica(3).quorum().isForgetful()).isFalse();
    }

    /** A crash can come between a readmission and the removal of the marker, which would then disguise the next loss. */
    @Test
    void aReplicaThatOpensWithItsVoteRemovesItsRollbackMarker() throws IOException {
        Path marker = LOG.resolve("rolled-back");
        cluster.produce(1, Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.stop(3);
        SmallFiles.write(cluster.broker(3).files, marker, ByteBuffer.allocate(0));

        cluster.start(3);
        cluster.produce(1, Batches.of("b"));
        cluster.awaitEqualReplicas();

        assertThat(cluster.broker(3).files.exists(marker)).isFalse();
    }

    /** It may be an original volume that returns to undo a restore. */
    @Test
    void aRolledBackLogWithRecordsThatItsLeaderLacksWaitsForAnOperator() throws IOException {
        cluster.loseMessages(2, true);
        cluster.produce(1, Batches.of("original"));
        stopAndMarkRolledBack();
        cluster.kill(1);
        cluster.loseMessages(2, false);
        cluster.awaitElections();
        cluster.loop.execute(() -> cluster.replica(2).group().forceSoleVoter(RecoveryTerms.next(1, 0)));
        cluster.produce(cluster.awaitLeader(), Batches.of("restored"));

        cluster.reassign(2, 3);
        cluster.start(3);
        Replica original = cluster.replica(3);
        cluster.awaitElections();
        assertThat(cluster.replica(3)).isSameAs(original);
        assertThat(original.isDiverged()).isTrue();

        cluster.loop.execute(original::yieldToLeaders);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitEqualReplicas();
        assertThat(records(3)).containsExactly("0:restored");
    }

    /** A snapshot may have brought it a manifest with objects that the recovered leader never listed. */
    @Test
    void aTieredLogIsReplicatedAgainAfterAnUnsafeRecovery() throws IOException {
        TestTiering tiering = new TestTiering(cluster);
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        tiering.tier();

        recoverOnBroker2AndAddBroker3();

        assertThat(setAsideLogs()).hasSize(1);
        assertThat(cluster.replica(3).log().manifest().endOffset()).isEqualTo(1);
        assertThat(cluster.replica(3).highWatermark()).isEqualTo(3);
    }

    /** A snapshot may have brought the recovered leader a manifest with objects that no entry of its log lists. */
    @Test
    void aTieredLogWithoutUploadsIsReplicatedAgainAfterAnUnsafeRecovery() throws IOException {
        cluster.changeSettings(Map.of("remote.storage.enable", "true"));
        cluster.produce(1, Batches.of("a"));

        recoverOnBroker2AndAddBroker3();

        assertThat(setAsideLogs()).hasSize(1);
        assertThat(records(3)).containsExactly("0:a", "1:recovered");
    }

    @Test
    void aLocalLogContinuesAfterAnUnsafeRecovery() throws IOException {
        cluster.produce(1, Batches.of("a"));

        recoverOnBroker2AndAddBroker3();

        assertThat(setAsideLogs()).isEmpty();
        assertThat(records(3)).containsExactly("0:a", "1:recovered");
    }

    private void recoverOnBroker2AndAddBroker3() {
        cluster.awaitEqualReplicas();
        cluster.cutOff(2);
        cluster.cutOff(3);
        cluster.kill(1);
        cluster.stop(3);
        cluster.reconnect(2);
        cluster.awaitElections();
        Replica survivor = cluster.replica(2);
        cluster.loop.execute(() -> survivor.group().forceSoleVoter(RecoveryTerms.next(survivor.term(), 0)));
        cluster.produce(cluster.awaitLeader(), Batches.of("recovered"));
        cluster.reassign(2, 3);
        cluster.start(3);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitEqualReplicas();
    }

    private List<String> setAsideLogs() throws IOException {
        return cluster.broker(3).files.list(LOG.getParent()).stream()
                .filter(name -> name.endsWith("-stray"))
                .toList();
    }

    /** The leader's compaction has merged offsets 1 to 4 into one empty batch, and the follower's log ends after offset 2. */
    @Test
    void aFollowerAppendsOnlyThePartOfAnEmptyBatchThatItLacks() {
        List.of("a", "b", "c").forEach(value -> cluster.produce(1, Batches.of(value)));
        cluster.awaitEqualReplicas();
        cluster.loseMessages(3, true);
        List.of("d", "e").forEach(value -> cluster.produce(1, Batches.of(value)));
        Replica follower = cluster.replica(3);
        int term = follower.term();
        ByteBuf merged = Unpooled.buffer();
        EmptyBatch.write(merged, 1, 5, term);
        AppendRequest request = AppendRequest.probe(term, follower.log().indexOf(0), term, 0);

        cluster.loop.execute(
                () -> follower.shard.host().receive(1, follower.group().id(), request, merged));
        cluster.loop.run();
        merged.release();

        assertThat(follower.failure()).isNull();
        assertThat(follower.logEndOffset()).isEqualTo(5);
        cluster.loseMessages(3, false);
        cluster.produce(1, Batches.of("f"));
        cluster.awaitEqualReplicas();
        assertThat(records(3)).containsExactly("0:a", "1:b", "2:c", "5:f");
    }

    private void stopAndMarkRolledBack() throws IOException {
        cluster.stop(3);
        for (String flag : List.of("rolled-back", "forgetful")) {
            SmallFiles.write(cluster.broker(3).files, LOG.resolve(flag), ByteBuffer.allocate(0));
        }
    }
}
