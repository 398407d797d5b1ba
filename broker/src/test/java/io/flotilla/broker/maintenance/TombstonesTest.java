package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.segment.PurgeMarksFile;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.Configuration;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was deleted from a compacted partition stays deleted on all replicas, though each compacts for itself. */
class TombstonesTest extends CompactedTopic {
    /** It has what is deleted from one leader, and goes on with another that has compacted more. */
    @Test
    void whatIsCopiedFromTwoReplicasOfWhichOneHasHardlyCompactedStaysDeleted() {
        int leader = cluster.awaitLeader();
        int compacted = leader % 3 + 1;
        put(DELETED, "old");
        fill(8);
        put(DELETED, null);
        fill(8);
        compact(compacted);
        fill(2);
        compact(compacted);

        MemoryFileSystem disk = cluster.broker(4).files;
        disk.setCapacity(6 * SEGMENT_BYTES);
        cluster.reassign(1, 2, 3, 4);
        cluster.loop.advance(5_000);
        cluster.kill(4);
        disk.setCapacity(Long.MAX_VALUE);
        cluster.transfer(leader, compacted);
        cluster.start(4);
        cluster.await(() -> !cluster.assignment().isReassigning());
        cluster.awaitEqualReplicas();
        assertThat(newest(4)).containsKey("filler 0");
        assertThat(newest(4).get(DELETED)).isNull();
    }

    /** It does not ask whom it does not know, and may lead the new member later. */
    @Test
    void aTombstoneStaysOnAReplicaThatHasNotHeardOfANewMember() {
        int leader = cluster.awaitLeader();
        int unaware = leader % 3 + 1;
        int other = unaware % 3 + 1;
        put(DELETED, "old");
        fill(8);
        put(DELETED, null);
        fill(8);
        compact(unaware);
        compact(other);
        fill(2);

        cluster.loseMessages(unaware, true);
        MemoryFileSystem disk = cluster.broker(4).files;
        disk.setCapacity(6 * SEGMENT_BYTES);
        cluster.reassign(1, 2, 3, 4);
        cluster.loop.advance(5_000);
        cluster.kill(4);
        compact(leader);
        compact(unaware);

        cluster.loseMessages(unaware, false);
        disk.setCapacity(Long.MAX_VALUE);
        cluster.awaitEqualReplicas();
        cluster.transfer(leader, unaware);
        cluster.start(4);
        cluster.await(() -> !cluster.assignment().isReassigning());
        cluster.awaitEqualReplicas();
        assertThat(newest(4)).containsKey("filler 0");
        assertThat(newest(4).get(DELETED)).isNull();
    }

    /** Below format version 4, a restart loses the purge marks that would show the returning log to be stale. */
    @ParameterizedTest(name = "purge marks kept: {0}")
    @ValueSource(booleans = {true, false})
    void aKeyStaysDeletedOnABrokerThatMissedItsRemovalAndIsAddedBack(boolean keepsMarks) throws IOException {
        int leader = cluster.awaitLeader();
        int away = leader % 3 + 1;
        int other = away % 3 + 1;
        put(DELETED, "old");
        fill(1);
        cluster.stop(away);
        cluster.reassign(leader, other);
        cluster.await(() -> !cluster.assignment().isPending());
        put(DELETED, null);
        for (int round = 0; round < 2; round++) {
            fill(8);
            compact(leader);
            compact(other);
        }
        assertThat(newest(leader)).doesNotContainKey(DELETED);
        if (!keepsMarks) {
            restartWithoutPurgeMarks(leader);
            restartWithoutPurgeMarks(other);
        }

        cluster.reassign(1, 2, 3);
        cluster.start(away);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitEqualReplicas();
        assertThat(newest(away).keySet()).contains("filler 0").doesNotContain(DELETED);
        assertThat(isReReplicated(away)).isTrue();
    }

    private void restartWithoutPurgeMarks(int broker) throws IOException {
        cluster.stop(broker);
        cluster.broker(broker)
                .files
                .delete(DATA.resolve(TestCluster.TOPIC + "-0").resolve(PurgeMarksFile.NAME));
        cluster.start(broker);
    }

    // ---- a log from before its replica forgot its votes: the others may have dropped tombstones that it lacks

    private void forgetVotes(int broker) throws IOException {
        cluster.broker(broker).files.flip(DATA.resolve(HardStateJournal.FILE), 8, 3);
    }

    @Test
    void anOutdatedLogIsCopiedAnew() throws IOException {
        int outdated = cluster.awaitLeader() % 3 + 1;
        put(DELETED, "old");
        cluster.stop(outdated);
        forgetVotes(outdated);
        cluster.start(outdated);
        cluster.await(() -> cluster.replica(outdated) != null
                && !cluster.replica(outdated).group().core().isForgetful());
        assertThat(isReReplicated(outdated)).isTrue();
        cluster.awaitEqualReplicas();
        assertThat(newest(outdated)).containsEntry(DELETED, "old");
    }

    /** It may be the newest that there is. */
    @Test
    void anOutdatedLogIsKeptAsLongAsNobodyLeadsWithoutIt() throws IOException {
        int leader = cluster.awaitLeader();
        put(DELETED, "old");
        cluster.stopAll();
        for (int broker = 1; broker <= 3; broker++) {
            forgetVotes(broker);
        }
        cluster.startAll();
        for (int broker = 1; broker <= 3; broker++) {
            hearOfCandidate(broker, broker % 3 + 1);
        }
        cluster.loop.advance(10_000);
        assertThat(cluster.leader()).isNull();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(isReReplicated(broker)).isFalse();
        }
        assertThat(cluster.replica(leader).log().logEndOffset()).isEqualTo(1);
    }

    /** From then on a replica is in a term of which it knows no leader. */
    private void hearOfCandidate(int broker, int candidate) {
        Replica replica = cluster.replica(broker);
        GroupHost host = cluster.broker(broker).shards().shardOf(replica.id()).host();
        cluster.loop.execute(() -> host.receive(
                candidate,
                replica.group().id(),
                new VoteRequest(9, 100, 8, false, false, Configuration.FIRST_INCARNATION),
                Unpooled.EMPTY_BUFFER));
        cluster.loop.run();
        assertThat(replica.term()).isEqualTo(9);
    }

    /** The process may end after its group has taken it in, and before the log is marked as up to date. */
    @Test
    void aLogThatItsGroupCountsOnAgainIsKept() throws IOException {
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.stop(follower);
        Path mark = DATA.resolve(TestCluster.TOPIC + "-0").resolve("outdated");
        SmallFiles.write(cluster.broker(follower).files, mark, ByteBuffer.allocate(0));
        cluster.start(follower);
        cluster.loop.advance(5_000);
        assertThat(isReReplicated(follower)).isFalse();
        assertThat(cluster.broker(follower).files.exists(mark)).isFalse();
    }

    @Test
    void aTombstoneStaysWhileAReplicaDoesNotAnswer() {
        int leader = cluster.awaitLeader();
        int away = leader % 3 + 1;
        int other = away % 3 + 1;
        put(DELETED, "old");
        put(DELETED, null);
        cluster.stop(away);
        for (int round = 0; round < 2; round++) {
            fill(8);
            compact(leader);
            compact(other);
        }
        assertThat(newest(leader)).containsEntry(DELETED, null);
        assertThat(newest(other)).containsEntry(DELETED, null);
    }

    @Test
    void aTombstoneGoesOnceAllReplicasHaveDroppedWhatItDeletes() {
        cluster.awaitLeader();
        put(DELETED, "old");
        put(DELETED, null);
        for (int round = 0; round < 2; round++) {
            fill(8);
            for (int broker = 1; broker <= 3; broker++) {
                assertThat(newest(broker)).containsKey(DELETED);
                compact(broker);
            }
        }
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(newest(broker)).doesNotContainKey(DELETED).containsKey("filler 0");
        }
    }
}
