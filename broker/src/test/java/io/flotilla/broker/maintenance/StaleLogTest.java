package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.segment.PurgeMarksFile;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An old log returns after the group has purged tombstones and markers that it lacks. However it returns, it is re-replicated. */
class StaleLogTest extends CompactedTopic {
    private static final int LEARNER = 4;
    private static final Path LOG = DATA.resolve(TestCluster.TOPIC + "-0");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPartialCopyMissesTheCancellationOfItsMove(boolean keepsRunning) throws IOException {
        put(DELETED, "old");
        fill(8);
        copyPartly();
        if (keepsRunning) {
            cluster.cutOff(LEARNER);
            cluster.missImages(LEARNER, true);
        } else {
            cluster.kill(LEARNER);
        }
        cancelMove();
        deleteAndPurge(1, 2, 3);

        cluster.reassign(1, 2, 3, LEARNER);
        if (keepsRunning) {
            cluster.reconnect(LEARNER);
            cluster.missImages(LEARNER, false);
        }
        finishMove();
        assertReReplicated(LEARNER);
    }

    @Test
    void aPartialCopyHoldsTransactionsWhoseMarkersArePurged() throws IOException {
        TestTransactions transactions = new TestTransactions(cluster);
        transactions.write(1, 0, 0, "aborted");
        transactions.write(2, 0, 0, "committed");
        fill(8);
        copyPartly();
        cluster.kill(LEARNER);
        cancelMove();
        // A producer's last marker stays, so each writes a second one.
        for (int epoch = 0; epoch < 2; epoch++) {
            transactions.end(new TransactionMarker(1, (short) epoch, false, 0), 1);
            fill(1);
        }
        transactions.end(new TransactionMarker(2, (short) 0, true, 0), 1);
        transactions.end(new TransactionMarker(2, (short) 1, false, 0), 1);
        deleteAndPurge(1, 2, 3);

        cluster.reassign(1, 2, 3, LEARNER);
        finishMove();
        assertReReplicated(LEARNER);
        Replica copy = cluster.replica(LEARNER);
        assertThat(copy.lastStableOffset()).isEqualTo(copy.highWatermark());
    }

    @Test
    void theLeadersRememberTheirPurgeThroughAPowerLossAndAMoveBetweenDirectories() throws IOException {
        leaveStaleCopy();
        cluster.losePower();
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).addDirectory("/second");
            cluster.start(broker);
        }
        int leader = cluster.awaitLeader();
        for (int broker = 1; broker <= 3; broker++) {
            moveToSecondDirectory(broker);
        }
        assertThat(cluster.broker(leader).files.exists(LOG)).isFalse();

        cluster.reassign(1, 2, 3, LEARNER);
        finishMove();
        assertReReplicated(LEARNER);
    }

    @Test
    void aLeaderWithCorruptMarksCountsAllThatItCompactedAsPurged() throws IOException {
        leaveStaleCopy();
        cluster.stopAll();
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).files.flip(LOG.resolve(PurgeMarksFile.NAME), 7, 1);
            cluster.start(broker);
        }
        cluster.reassign(1, 2, 3, LEARNER);
        finishMove();
        assertReReplicated(LEARNER);
    }

    @Test
    void aLeaderThatOnlyCopiedAPurgedLogKnowsWhatIsMissing() throws IOException {
        leaveStaleCopy();
        cluster.stop(3);
        cluster.replaceDisk(3);
        cluster.start(3);
        cluster.await(() -> cluster.replica(3).group().core().isFullMember());
        cluster.reassign(3);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.stop(3);
        cluster.start(3);

        cluster.reassign(3, LEARNER);
        finishMove();
        assertReReplicated(LEARNER);
    }

    @Test
    void theTopicIsCompactedOnlyWhileTheCopyIsAway() throws IOException {
        cluster.configureTopic(configs("delete"));
        put(DELETED, "old");
        fill(8);
        copyPartly();
        cluster.kill(LEARNER);
        cancelMove();
        cluster.changeSettings(configs("compact"));
        deleteAndPurge(1, 2, 3);
        cluster.changeSettings(configs("delete"));

        cluster.reassign(1, 2, 3, LEARNER);
        finishMove();
        assertReReplicated(LEARNER);
    }

    @Test
    void theGroupIsRecoveredByForceWhileTheCopyIsAway() throws IOException {
        leaveStaleCopy();
        cluster.kill(2);
        cluster.kill(3);
        cluster.awaitElections();
        cluster.loop.execute(() -> cluster.replica(1).group().forceSoleVoter(1_000_000));
        cluster.await(() -> cluster.replica(1).isLeading());

        cluster.reassign(1, LEARNER);
        finishMove();
        assertReReplicated(LEARNER);
    }

    /** No membership change and no new directory id tells of it. */
    @Test
    void aVoterIsRestoredFromABackup() throws IOException {
        int restored = cluster.awaitLeader() % 3 + 1;
        put(DELETED, "old");
        fill(1);
        cluster.stop(restored);
        MemoryFileSystem disk = cluster.broker(restored).files;
        Map<Path, byte[]> backup = backUp(disk);
        cluster.start(restored);
        deleteAndPurge(1, 2, 3);
        cluster.stopAll();
        SmallFiles.deleteDirectory(disk, LOG);
        disk.createDirectories(LOG);
        for (Map.Entry<Path, byte[]> file : backup.entrySet()) {
            SmallFiles.write(disk, file.getKey(), ByteBuffer.wrap(file.getValue()));
        }

        cluster.startAll();
        assertReReplicated(restored);
    }

    @Test
    void aPartialCopyOfAPurgedLogResumesAfterARestartUnderAnotherLeader() throws IOException {
        put(DELETED, "old");
        deleteAndPurge(1, 2, 3);
        copyPartly();
        assertThat(cluster.replica(LEARNER).log().lastIndex())
                .isLessThan(cluster.replica(1).log().purges().purgedIndex());
        cluster.losePower(LEARNER);
        int leader = cluster.awaitLeader();
        cluster.transfer(leader, leader % 3 + 1);

        finishMove();
        assertThat(isReReplicated(LEARNER)).isFalse();
        assertThat(newest(LEARNER)).isEqualTo(newest(leader));
    }

    @Test
    void aVoterThatLagsBehindCompactionKeepsItsLog() throws IOException {
        int leader = cluster.awaitLeader();
        int lagging = leader % 3 + 1;
        deleteAndPurge(1, 2, 3);
        put("lagging", "old");
        cluster.stop(lagging);
        put("lagging", null);
        for (int round = 0; round < 2; round++) {
            fill(2);
            compact(leader);
        }

        cluster.start(lagging);
        cluster.awaitEqualReplicas();
        assertThat(isReReplicated(lagging)).isFalse();
        assertThat(newest(lagging)).containsEntry("lagging", null);
    }

    /** Leaves broker 4 stopped with a copy of a key that the group has since deleted and purged. */
    private void leaveStaleCopy() {
        put(DELETED, "old");
        fill(8);
        copyPartly();
        cluster.kill(LEARNER);
        cancelMove();
        deleteAndPurge(1, 2, 3);
    }

    /** Starts a move to broker 4, and loses the leader's messages to it once it has the first records on disk. */
    private void copyPartly() {
        cluster.throttleLearners(SEGMENT_BYTES);
        cluster.reassign(1, 2, 3, LEARNER);
        cluster.await(() ->
                cluster.replica(LEARNER) != null && cluster.replica(LEARNER).highWatermark() > 2);
        cluster.loseMessages(LEARNER, true);
        cluster.loop.advance(200);
        assertThat(cluster.replica(LEARNER).logEndOffset())
                .isLessThan(cluster.replica(1).highWatermark());
        cluster.throttleLearners(Long.MAX_VALUE);
    }

    private void cancelMove() {
        cluster.reassign();
        cluster.await(() -> !cluster.assignment().isPending());
    }

    private void finishMove() {
        cluster.loseMessages(LEARNER, false);
        if (!cluster.broker(LEARNER).isRunning()) {
            cluster.start(LEARNER);
        }
        cluster.await(() -> !cluster.assignment().isPending());
    }

    private void deleteAndPurge(int... brokers) {
        put(DELETED, null);
        for (int round = 0; round < 2; round++) {
            fill(4);
            for (int broker : brokers) {
                compact(broker);
            }
        }
        for (int broker : brokers) {
            assertThat(newest(broker)).doesNotContainKey(DELETED);
        }
    }

    private void assertReReplicated(int broker) throws IOException {
        int leader = cluster.awaitLeader();
        cluster.await(() -> cluster.replica(broker) != null
                && cluster.replica(broker).highWatermark()
                        == cluster.replica(leader).highWatermark());
        assertThat(newest(broker).keySet())
                .doesNotContain(DELETED)
                .isEqualTo(newest(leader).keySet());
        assertThat(isReReplicated(broker)).isTrue();
    }

    private void moveToSecondDirectory(int broker) {
        var second = cluster.broker(broker).directory("/second");
        CompletableFuture<ErrorCode> asked =
                cluster.broker(broker).moves().ask(cluster.replica(broker).id(), second);
        cluster.await(
                () -> cluster.replica(broker) != null && cluster.replica(broker).directory() == second);
        assertThat(asked).isCompletedWithValue(ErrorCode.NONE);
    }

    /** Returns the files of the log directory and of the partition's log. */
    private static Map<Path, byte[]> backUp(MemoryFileSystem disk) throws IOException {
        Map<Path, byte[]> files = new TreeMap<>();
        for (Path directory : new Path[] {DATA, LOG}) {
            for (String name : disk.list(directory)) {
                Path path = directory.resolve(name);
                if (!path.equals(LOG)) {
                    files.put(path, SmallFiles.read(disk, path));
                }
            }
        }
        return files;
    }
}
