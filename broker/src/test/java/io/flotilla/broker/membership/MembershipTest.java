package io.flotilla.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.membership.Membership.Step;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition on brokers 1, 2 and 3 of five is moved about, while brokers live and die. */
class MembershipTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of(), 5);

    private final List<String> acknowledged = new ArrayList<>();

    @AfterEach
    void nothingAcknowledgedIsLost() {
        if (!acknowledged.isEmpty()) {
            assertThat(cluster.records(cluster.awaitLeader())).containsAll(acknowledged);
        }
    }

    @Test
    void movesToOtherBrokersAltogether() {
        produce(20);
        cluster.reassign(4, 5, 3);
        awaitReached();
        assertThat(cluster.assignment().replicas()).containsExactly(4, 5, 3);
        assertThat(configuration()).isEqualTo(Configuration.of(3, 4, 5));
        produce(5);
        cluster.await(() -> cluster.replica(1) == null && cluster.replica(2) == null);
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(4)).isEqualTo(cluster.records(5)).containsAll(acknowledged);
    }

    @Test
    void theLeaderCanBeMovedAway() {
        produce(5);
        int leader = cluster.awaitLeader();
        assertThat(leader).isEqualTo(1);
        cluster.reassign(2, 3, 4);
        awaitReached();
        assertThat(cluster.awaitLeader()).isNotEqualTo(1);
        produce(5);
    }

    @Test
    void aLeaderThatIsMovedAwayHandsOverToThePreferredReplica() {
        produce(5);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        cluster.reassign(5, 2, 3);
        awaitReached();
        assertThat(cluster.awaitLeader()).isEqualTo(5);
        produce(5);
    }

    @Test
    void aSingleReplicaCanBeMoved() {
        cluster.reassign(2);
        awaitReached();
        produce(5);
        cluster.reassign(5);
        awaitReached();
        produce(5);
        assertThat(configuration()).isEqualTo(Configuration.of(5));
    }

    @Test
    void aDeadNewReplicaBlocksNothingAndCanBeGivenUp() {
        cluster.stop(4);
        cluster.reassign(4, 1, 2);
        produce(10);
        cluster.await(() -> membership().step() == Step.CATCHING_UP);
        assertThat(membership().waitingFor()).isEqualTo("broker 4, which cannot be reached");
        long all = cluster.replica(cluster.awaitLeader()).log().lastIndex();
        cluster.await(() -> membership().lag() == all);
        cluster.reassign();
        awaitReached();
        assertThat(membership().lag()).isZero();
        assertThat(cluster.assignment().replicas()).containsExactly(1, 2, 3);
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 3));
        produce(5);
        cluster.start(4);
        cluster.await(() -> cluster.replica(4) == null);
    }

    /** As after the loss of a majority, when one of the lost brokers is replaced and the other is not yet. */
    @Test
    void aSingleReplicaDoesNotStayAloneBecauseOneOfTwoNewOnesIsDead() {
        cluster.reassign(1);
        awaitReached();
        cluster.stop(4);
        cluster.reassign(1, 2, 4);
        cluster.await(() -> configuration().voters().equals(NodeSet.of(1, 2)));
        produce(5);
        assertThat(membership().waitingFor()).isEqualTo("broker 4, which cannot be reached");
        cluster.start(4);
        awaitReached();
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 4));
    }

    @Test
    void replicasThatCannotDecideAreNotGivenASay() {
        cluster.reassign(1, 2, 3, 4, 5);
        awaitReached();
        cluster.kill(4);
        cluster.kill(5);
        produce(5);
        cluster.reassign(1, 4, 5);
        cluster.loop.advance(2_000);
        produce(5);
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 3, 4, 5));
        assertThat(membership().waitingFor()).isEqualTo("a majority of [1, 4, 5] to be reachable and up to date");
        cluster.reassign();
        awaitReached();
        produce(5);
    }

    /** Half of them are no majority, and a leader that is to go is none of them. */
    @ParameterizedTest
    @ValueSource(strings = {"1,4", "2,4"})
    void halfOfThoseToComeAreNotGivenASay(String target) {
        cluster.reassign(1, 2, 3, 4);
        awaitReached();
        cluster.kill(4);
        produce(5);
        cluster.loop.advance(1_000);
        cluster.reassign(Stream.of(target.split(",")).map(Integer::valueOf).toArray(Integer[]::new));
        for (int look = 0; look < 50; look++) {
            cluster.loop.advance(20);
            assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 3, 4));
        }
        produce(5);
        cluster.start(4);
        awaitReached();
    }

    /** Or all partitions of a broker that is emptied would copy their logs at once. */
    @Test
    void aMoveWaitsForItsTurnAndGivesItBack() {
        assertThat(takeAllTurns()).isEqualTo(TestCluster.MOVES);
        cluster.reassign(4, 5, 3);
        produce(5);
        cluster.loop.advance(2_000);
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 3));
        assertThat(membership().waitingFor()).startsWith("its turn");
        giveBackTurns(TestCluster.MOVES);
        awaitReached();
        cluster.loop.advance(1_000);
        assertThat(takeAllTurns()).isEqualTo(TestCluster.MOVES);
    }

    @Test
    void aMoveKeepsItsTurnWhileALogIsCopiedButNotForABrokerThatIsGone() {
        takeAllTurns();
        cluster.reassign(4, 1, 2);
        cluster.await(() -> cluster.replica(4) != null);
        cluster.broker(4).holdDisk();
        giveBackTurns(TestCluster.MOVES);
        produce(5);
        cluster.loop.advance(2_000);
        assertThat(membership().waitingFor()).startsWith("broker 4, which lacks");
        assertThat(takeAllTurns()).isEqualTo(TestCluster.MOVES - 1);
        giveBackTurns(TestCluster.MOVES - 1);
        cluster.kill(4);
        cluster.loop.advance(2_000);
        assertThat(takeAllTurns()).isEqualTo(TestCluster.MOVES);
        giveBackTurns(TestCluster.MOVES);
        cluster.start(4);
        awaitReached();
    }

    private int takeAllTurns() {
        int taken = 0;
        while (taken <= TestCluster.MOVES && cluster.moveSlots().take()) {
            taken++;
        }
        return taken;
    }

    private void giveBackTurns(int taken) {
        for (int turn = 0; turn < taken; turn++) {
            cluster.moveSlots().giveBack();
        }
    }

    @Test
    void aMoveCanBeGivenUpWhileOldAndNewReplicasDecideTogether() {
        cluster.reassign(1, 2, 3, 4, 5);
        awaitReached();
        produce(5);
        cluster.broker(4).holdDisk();
        cluster.broker(5).holdDisk();
        cluster.reassign(1, 4, 5);
        cluster.loop.advance(1_000);
        assertThat(membership().configuration().isJoint()).isTrue();
        assertThat(membership().waitingFor()).contains("committed by a majority of [1, 2, 3, 4, 5] and of [1, 4, 5]");
        cluster.reassign();
        awaitReached();
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 3, 4, 5));
        produce(5);
        cluster.letCommit();
    }

    /** Broker 3 is given a say that the others cannot do without, and dies before anybody has heard of it again. */
    @ParameterizedTest
    @ValueSource(strings = {"1,3", "3", "3,4", "2,3"})
    void aNewMajorityThatIsGoneDoesNotTakeTheOldOneAlong(String target) {
        produce(5);
        cluster.broker(3).holdDisk();
        cluster.reassign(Stream.of(target.split(",")).map(Integer::valueOf).toArray(Integer[]::new));
        cluster.await(() -> membership().configuration().isJoint());
        cluster.kill(3);
        cluster.loop.advance(10_000);
        produce(5);
        cluster.start(3);
        awaitReached();
        produce(5);
    }

    @Test
    void anotherMoveReplacesTheOneThatIsStuck() {
        cluster.stop(4);
        cluster.reassign(4, 1, 2);
        cluster.await(() -> membership().step() == Step.CATCHING_UP);
        cluster.reassign(5, 1, 2);
        awaitReached();
        assertThat(cluster.assignment().replicas()).containsExactly(5, 1, 2);
        produce(5);
    }

    @Test
    void aDeadReplicaIsReplacedByAnotherBroker() {
        produce(10);
        cluster.kill(3);
        produce(10);
        cluster.reassign(1, 2, 4);
        awaitReached();
        produce(10);
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 4));
        cluster.start(3);
        cluster.await(() -> cluster.replica(3) == null);
    }

    @Test
    void whoIsMovedAwayKeepsItsDataUntilTheLeaderHasReported() {
        produce(5);
        takeAllTurns();
        cluster.reassign(4, 5, 1);
        cluster.await(() -> membership().step() == Step.CATCHING_UP);
        cluster.holdMetadata(true);
        giveBackTurns(TestCluster.MOVES);
        cluster.loop.advance(2_000);
        assertThat(configuration()).isEqualTo(Configuration.of(1, 4, 5));
        cluster.await(() -> cluster.leader() != null);
        assertThat(cluster.replica(2)).isNotNull();
        assertThat(cluster.replica(3)).isNotNull();
        cluster.holdMetadata(false);
        awaitReached();
        cluster.await(() -> cluster.replica(2) == null && cluster.replica(3) == null);
    }

    @Test
    void aNewLeaderDoesNothingBeforeItsMetadataIsUpToDate() {
        cluster.holdMetadata(true);
        cluster.reassign(3, 4, 5);
        cluster.loop.advance(2_000);
        assertThat(configuration()).isEqualTo(Configuration.of(1, 2, 3));
        cluster.holdMetadata(false);
        awaitReached();
    }

    /** Others may have led in between, and have seen replicas leave. */
    @Test
    void whoLeadsAgainWaitsForItsMetadataAgain() {
        cluster.reassign(1, 2, 4);
        awaitReached();
        int leader = cluster.awaitLeader();
        int other = leader == 2 ? 1 : 2;
        cluster.transfer(leader, other);
        cluster.transfer(other, leader);
        cluster.holdMetadata(true);
        cluster.reassign(3, 4, 5);
        cluster.loop.advance(2_000);
        assertThat(configuration().voters()).isEqualTo(Configuration.of(1, 2, 4).voters());
        cluster.holdMetadata(false);
        awaitReached();
    }

    @Test
    void aReplicaOnAWipedDiskIsTakenInAnewAndDoesNotVoteBefore() {
        produce(10);
        int leader = cluster.awaitLeader();
        int wiped = leader == 3 ? 2 : 3;
        cluster.stop(wiped);
        cluster.replaceDisk(wiped);
        cluster.start(wiped);
        assertThat(cluster.replica(wiped).group().core().isForgetful()).isTrue();
        cluster.await(() -> !cluster.replica(wiped).group().core().isForgetful()
                && configuration().equals(Configuration.of(1, 2, 3)));
        produce(10);
        cluster.awaitEqualReplicas();
        cluster.stop(leader);
        cluster.awaitLeaderOtherThan(leader);
        produce(5);
    }

    @Test
    void aWipedReplicaDoesNotElectALeaderThatLacksWhatItHadAcknowledged() {
        cluster.cutOff(3);
        produce(10);
        cluster.kill(1);
        cluster.kill(2);
        cluster.replaceDisk(2);
        cluster.reconnect(3);
        cluster.start(2);
        cluster.loop.advance(5_000);
        assertThat(cluster.leader()).isNull();
        cluster.start(1);
        cluster.awaitLeader();
    }

    /** Who keeps {@code meta.properties} gives the broker an empty disk that metadata takes for the old one. */
    @Test
    void aReplicaOnADiskThatWasWipedButForItsNameDoesNotVoteAsIfItRemembered() throws IOException {
        cluster.cutOff(3);
        produce(10);
        cluster.kill(1);
        cluster.kill(2);
        wipe(Path.of("/data"), MetaProperties.FILE);
        cluster.reconnect(3);
        cluster.start(2);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();
        cluster.start(1);
        cluster.awaitLeader();
    }

    @Test
    void aReplicaWhoseLogAndVotesAreBothDamagedDoesNotVoteAsIfItRemembered() throws IOException {
        cluster.cutOff(3);
        produce(10);
        cluster.kill(1);
        cluster.stop(2);
        cluster.broker(2).files.flip(Path.of("/data", HardStateJournal.FILE), 8, 1);
        wipe(Path.of("/data", TestCluster.TOPIC + "-0"), PartitionMetadata.FILE);
        cluster.reconnect(3);
        cluster.start(2);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();
        cluster.start(1);
        cluster.awaitLeader();
        cluster.await(() -> cluster.replica(2) != null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatLostItsLastSegmentElectsNoLeaderThatLacksItsRecords(boolean isOnlyTruncated) throws IOException {
        produce(5);
        cluster.awaitElections();
        // Stores a commit mark, up to which broker 3 can repair the log.
        cluster.stop(2);
        cluster.start(2);
        cluster.awaitElections();
        cluster.cutOff(3);
        produce(10);
        cluster.kill(1);
        cluster.kill(2);
        FileSystem files = cluster.broker(2).files;
        Path segment = SegmentFiles.log(Path.of("/data", TestCluster.TOPIC + "-0"), 0);
        files.delete(segment);
        if (isOnlyTruncated) {
            files.open(segment, FileSystem.Access.WRITE).close();
        }
        cluster.reconnect(3);
        cluster.start(2);
        cluster.awaitElections();
        assertThat(cluster.replica(2).group().core().isForgetful()).isTrue();
        assertThat(cluster.leader()).isNull();
        cluster.start(1);
        cluster.awaitLeader();
    }

    @Test
    void oneOfTwoReplicasThatLostItsLastSegmentVotesOnceItIsRepaired() throws IOException {
        cluster.reassign(1, 2);
        awaitReached();
        produce(5);
        cluster.awaitElections();
        cluster.stop(2);
        cluster.broker(2).files.delete(SegmentFiles.log(Path.of("/data", TestCluster.TOPIC + "-0"), 0));
        cluster.start(2);
        cluster.await(() -> cluster.replica(2) != null);
        assertThat(cluster.replica(2).group().core().isForgetful()).isFalse();
        cluster.awaitLeader();
        produce(5);
    }

    /** Deletes all of a directory of broker 2 but one file. */
    private void wipe(Path directory, String kept) throws IOException {
        FileSystem files = cluster.broker(2).files;
        for (String name : files.list(directory)) {
            Path path = directory.resolve(name);
            if (name.equals(kept)) {
                continue;
            }
            if (files.exists(path.resolve(PartitionMetadata.FILE))) {
                SmallFiles.deleteDirectory(files, path);
            } else {
                files.delete(path);
            }
        }
    }

    @Test
    void whoseReplicaWasDeletedRemembersNothingWhenItComesBack() {
        produce(5);
        cluster.reassign(1, 2, 4);
        awaitReached();
        cluster.await(() -> cluster.replica(3) == null);
        cluster.cutOff(3);
        cluster.reassign(1, 2, 3);
        cluster.await(() -> cluster.replica(3) != null);
        assertThat(cluster.replica(3).group().core().isForgetful()).isTrue();
        cluster.reconnect(3);
        awaitReached();
    }

    /** A broker hears of the metadata in images, which may skip what was so for a short time only. */
    @Test
    void aPartitionThatIsReassignedBeforeItsBrokersHearOfItComesToLife() {
        TestCluster young = new TestCluster(1, Map.of(), 5);
        young.reassign(2, 1, 4);
        young.startAll();
        young.await(() -> !young.assignment().isPending());
        assertThat(young.produce(young.awaitLeader(), Batches.of("a")).error()).isEqualTo(ErrorCode.NONE);
        young.stopAll();
    }

    @Test
    void aReplicaStaysForgetfulOverARestart() {
        produce(10);
        cluster.cutOff(3);
        cluster.stop(3);
        cluster.replaceDisk(3);
        cluster.kill(1);
        cluster.start(3);
        cluster.loop.advance(1_000);
        cluster.kill(3);
        cluster.start(3);
        assertThat(cluster.replica(3).group().core().isForgetful()).isTrue();
        cluster.start(1);
        cluster.await(() -> !cluster.replica(3).group().core().isForgetful());
    }

    private Membership membership() {
        Integer leader = cluster.leader();
        return leader == null ? Membership.UNKNOWN : cluster.replica(leader).membership();
    }

    private Configuration configuration() {
        return cluster.replica(cluster.awaitLeader())
                .group()
                .core()
                .configuration()
                .in(new TreeMap<>());
    }

    private void awaitReached() {
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitLeader();
    }

    private void produce(int count) {
        for (int i = 0; i < count; i++) {
            String value = "value-" + acknowledged.size();
            ProduceResult result = cluster.produce(cluster.awaitLeader(), Batches.of(value));
            for (int tries = 0; result.error() == ErrorCode.NOT_LEADER_OR_FOLLOWER && tries < 10; tries++) {
                cluster.loop.advance(100);
                result = cluster.produce(cluster.awaitLeader(), Batches.of(value));
            }
            assertThat(result.error()).isEqualTo(ErrorCode.NONE);
            acknowledged.add(result.baseOffset() + ":" + value);
        }
    }
}
