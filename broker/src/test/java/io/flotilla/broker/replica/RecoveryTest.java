package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.wire.frame.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What outlives processes, power and disks. */
class RecoveryTest extends RecoveryFixture {
    @Test
    void aRestartInGoodOrderKeepsRecordsAndProducers() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of(7, 0, 0, "a", "b"));
        for (int broker = 1; broker <= 3; broker++) {
            cluster.stop(broker);
        }
        cluster.startAll();
        leader = cluster.awaitLeader();
        assertThat(cluster.produce(leader, Batches.of(7, 0, 0, "a", "b")).baseOffset())
                .isZero();
        assertThat(cluster.produce(leader, Batches.of(7, 0, 2, "c")).baseOffset())
                .isEqualTo(2);
        assertAllHave(List.of("0:a", "1:b", "2:c"));
    }

    @Test
    void aPowerLossOnAllBrokersLosesNothingAcknowledged() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of(7, 0, 0, "a"));
        cluster.losePower();
        cluster.startAll();
        leader = cluster.awaitLeader();
        assertThat(cluster.produce(leader, Batches.of(7, 0, 0, "a")).baseOffset())
                .isZero();
        assertThat(cluster.produce(leader, Batches.of(7, 0, 1, "b")).baseOffset())
                .isEqualTo(1);
        assertAllHave(List.of("0:a", "1:b"));
    }

    @Test
    void aKilledLeaderComesBackAndCatchesUp() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a"));
        cluster.kill(leader);
        int next = cluster.awaitLeader();
        assertThat(next).isNotEqualTo(leader);
        cluster.produce(next, Batches.of("b"));
        cluster.start(leader);
        assertAllHave(List.of("0:a", "1:b"));
    }

    /** Terms and votes are written apart from the log. It would vote again in a term that has a leader. */
    @Test
    void aReplicaIsInNoEarlierTermThanItsLogThoughThePowerWentInBetween() throws IOException {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        MemoryFileSystem files = cluster.broker(follower).files;
        Path journal = Path.of("/data", HardStateJournal.FILE);
        byte[] before = SmallFiles.read(files, journal);
        cluster.transfer(leader, follower % 3 + 1);
        cluster.awaitEqualReplicas();
        int term = cluster.replica(follower).term();
        cluster.kill(follower);
        cluster.stopAll();
        SmallFiles.write(files, journal, ByteBuffer.wrap(before));
        cluster.start(follower);
        assertThat(cluster.replica(follower).group().core().term()).isEqualTo(term);
    }

    @Test
    void aBrokerThatStopsWhileItStartsReadsNoMoreLogs() {
        fillSegments(3);
        cluster.kill(2);
        cluster.startWithSlowDisk(2);
        cluster.loop.execute(() -> cluster.broker(2).replicas().close());
        cluster.loop.run();
        List<Path> read = new ArrayList<>();
        cluster.broker(2).files.setFaults((operation, path) -> {
            if (operation.opens() && path.startsWith(LOG)) {
                read.add(path);
            }
        });
        cluster.stop(2);
        assertThat(read).isEmpty();
    }

    // ---- deleted records

    @Test
    void deletedRecordsAreGoneOnEveryReplica() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.produce(leader, Batches.of("c"));
        ProduceResult deleted = cluster.deleteRecords(leader, 1);
        assertThat(deleted.error()).isEqualTo(ErrorCode.NONE);
        assertThat(deleted.logStartOffset()).isEqualTo(1);
        cluster.await(() ->
                cluster.replica(2).logStartOffset() == 1 && cluster.replica(3).logStartOffset() == 1);
        assertAllHave(List.of("1:b", "2:c"));

        assertThat(cluster.deleteRecords(leader, 1).logStartOffset()).isEqualTo(1);
        assertThat(cluster.deleteRecords(leader, 0).logStartOffset()).isEqualTo(1);
        assertThat(cluster.deleteRecords(leader, 4).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void deletedRecordsStayDeletedUnderTheNextLeader() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a", "b", "c"));
        cluster.deleteRecords(leader, 2);
        cluster.kill(leader);
        int next = cluster.awaitLeader();
        assertThat(cluster.replica(next).logStartOffset()).isEqualTo(2);
    }

    @Test
    void deletedRecordsStayDeletedAfterAPowerLoss() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a", "b", "c"));
        cluster.deleteRecords(leader, 2);
        cluster.losePower();
        cluster.startAll();
        assertAllHave(List.of("2:c"));
    }

    /** Nothing is committed anew, so nobody tells it. */
    @Test
    void aFollowerThatWasKilledKnowsByItselfWhatIsDeleted() {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.deleteRecords(leader, 1);
        cluster.awaitEqualReplicas();
        cluster.broker(follower).markCommitted();
        cluster.kill(follower);
        cluster.start(follower);
        assertThat(cluster.replica(follower).logStartOffset()).isEqualTo(1);
    }

    @Test
    void deletedRecordsStayDeletedAfterARestartInGoodOrder() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a", "b", "c"));
        cluster.deleteRecords(leader, 3);
        for (int broker = 1; broker <= 3; broker++) {
            cluster.stop(broker);
        }
        cluster.startAll();
        assertAllHave(List.of());
        assertThat(cluster.produce(cluster.awaitLeader(), Batches.of("d")).baseOffset())
                .isEqualTo(3);
    }

    @Test
    void whatWasDeletedBeforeALeaderCouldTellItsFollowersIsDeletedAllTheSame() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.deleteRecords(leader, 1);
        cluster.cutOff(leader);
        int next = cluster.awaitLeaderOtherThan(leader);
        assertThat(cluster.replica(next).logStartOffset()).isEqualTo(1);
    }

    // ---- a follower far behind

    @Test
    void aFollowerThatTheLogNoLongerReachesGetsASnapshotAndTheRest() {
        cluster.cutOff(3);
        List<String> records = fillSegments(4);
        int leader = cluster.awaitLeader();
        cluster.deleteRecords(leader, 7);
        assertThat(cluster.replica(leader).log().firstIndex())
                .as("segments are gone")
                .isGreaterThan(2);
        cluster.reconnect(3);
        assertAllHave(records.subList(7, records.size()));
        assertThat(cluster.replica(3).logStartOffset()).isEqualTo(7);
    }

    /** Others may leave the group once it has what they have. */
    @Test
    void aFollowerCountsForWhatASnapshotStandsForOnceThatIsOnItsDisk() {
        cluster.cutOff(3);
        fillSegments(4);
        int leader = cluster.awaitLeader();
        cluster.deleteRecords(leader, 7);
        cluster.broker(3).holdDisk();
        cluster.reconnect(3);
        cluster.await(() -> cluster.replica(3).logStartOffset() == 7);
        cluster.loop.advance(1_000);
        assertThat(cluster.replica(3).group().core().lastIndex())
                .isLessThan(cluster.replica(leader).log().firstIndex());
        cluster.broker(3).releaseDisk();
        cluster.awaitEqualReplicas();
    }

    @Test
    void afterASnapshotAFollowerCanRestartAndLead() {
        cluster.cutOff(3);
        List<String> records = fillSegments(3);
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of(7, 0, 0, "idempotent"));
        cluster.deleteRecords(leader, 5);
        cluster.reconnect(3);
        cluster.awaitEqualReplicas();
        cluster.kill(3);
        cluster.start(3);
        cluster.await(() -> cluster.replica(3).group().core().leaderId() == leader);

        cluster.loop.execute(() -> cluster.replica(leader).group().transferLeadership(3));
        assertThat(cluster.awaitLeaderOtherThan(leader)).isEqualTo(3);
        assertThat(cluster.replica(3).logStartOffset()).isEqualTo(5);
        assertThat(cluster.produce(3, Batches.of(7, 0, 0, "idempotent")).baseOffset())
                .isEqualTo(9);
        assertThat(records(3)).startsWith(records.get(5)).endsWith("9:idempotent");
    }

    /** Until the later entries arrive, a follower counts votes by these members. */
    @Test
    void aSnapshotNamesTheMembersAtItsIndexAfterUpkeepHasDroppedOldConfigurations() {
        cluster.reassign(1, 3);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitEqualReplicas();
        Configuration atSnapshot = cluster.replica(3).quorum().configuration();
        fillSegments(3);
        cluster.reassign(1, 2, 3);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.loop.advance(2 * ReplicaUpkeep.PASS_NANOS / 1_000_000);
        cluster.deleteRecords(cluster.awaitLeader(), 4);

        cluster.stop(3);
        cluster.replaceDisk(3);
        cluster.start(3);
        cluster.awaitEqualReplicas();

        Replica copy = cluster.replica(3);
        assertThat(copy.group().core().configurationAt(copy.log().firstIndex() - 1))
                .isEqualTo(atSnapshot);
    }

    @Test
    void aNewReplicaOnAnEmptyDiskIsBuiltFromTheOthers() {
        List<String> records = fillSegments(2);
        cluster.deleteRecords(cluster.awaitLeader(), 4);
        cluster.stop(3);
        cluster.replaceDisk(3);
        cluster.start(3);
        assertAllHave(records.subList(4, records.size()));
    }

    /** Such an entry could not commit, and it would void the old logs if their disks came back. */
    @Test
    void aLeaderKeepsItsMembersWhileMostOfThemHaveLostTheirDisks() {
        int first = cluster.awaitLeader();
        cluster.produce(first, Batches.of("a"));
        Replica survivor = cluster.replica(first);
        Configuration before = survivor.quorum().configuration();
        List<Integer> others = List.of(first % 3 + 1, (first + 1) % 3 + 1);
        for (int broker : others) {
            cluster.kill(broker);
            cluster.replaceDisk(broker);
        }
        others.forEach(cluster::start);
        cluster.await(() -> survivor.group().core().forgetfulPeers().size() == 2);

        cluster.awaitElections();
        assertThat(survivor.quorum().configuration()).isEqualTo(before);
    }
}
