package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers that start on older copies of their volumes. */
class RestoredVolumeTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String METADATA = "__cluster_metadata";
    private static final String ONE_VOTER = "1@10.0.0.1:9092";
    private static final String TWO_VOTERS = ONE_VOTER + ",2@10.0.0.2:9092";

    private CalmCluster cluster = new CalmCluster();

    @Test
    void aVolumeWithoutItsVoteJournalRejoinsWithoutAnotherRestart() throws IOException {
        begin(1, 2, 3);
        long end = write("t");
        cluster.broker(2).kill();
        cluster.broker(2).disk().files().delete(Path.of("/data/hard-state.journal"));
        start(2);

        awaitReplicated("t", 3, end);
    }

    @Test
    void aSnapshotOfARunningBrokerElectsNoLeaderThatLacksRecords() {
        begin(1, 2, 3);
        MemoryFileSystem snapshot = snapshot(2);
        writeForSeconds(4);
        long end = writeWithoutThird();

        restore(2, snapshot);
        assertWaitsForFirst(METADATA, end);
    }

    @Test
    void withoutCountersTheSameRestoreLosesARecord() throws IOException {
        begin(1, 2, 3);
        MemoryFileSystem snapshot = snapshot(2);
        writeForSeconds(4);
        long end = writeWithoutThird();

        restore(2, snapshot);
        for (int id : List.of(2, 3)) {
            cluster.broker(id).disk().files().delete(Path.of("/data", "counter"));
        }
        start(2, 3);
        assertThat(write("t")).as("an acknowledged offset is reused").isLessThanOrEqualTo(end);
    }

    @Test
    void aSoleVoterStopsAndContinuesFromAnotherBrokersMetadata() {
        restoreToBeforeATopic(ONE_VOTER, 1);
        cluster.runUntil(() -> !cluster.broker(1).isRunning());
        start(1);
        cluster.run(5_000);
        assertThat(cluster.leaderOf(METADATA + "-0")).isZero();

        cluster.recoverMetadata(2);
        cluster.broker(1).kill();
        cluster.restart(1, TWO_VOTERS);
        assertAllKnowTheTopic();
    }

    @ParameterizedTest
    @ValueSource(strings = {ONE_VOTER, TWO_VOTERS})
    void aNonVoterOrOneOfTwoVotersNeedsNoOperator(String voters) {
        restoreToBeforeATopic(voters, 2);
        assertAllKnowTheTopic();
    }

    @Test
    void aSoleVoterDeletesNoLogThatHasMovedToItsOtherDirectory() throws IOException {
        cluster = new CalmCluster(Map.of("log.dirs", "/data,/data2", "controller.quorum.voters", ONE_VOTER));
        begin(2);
        MemoryFileSystem snapshot = snapshot(1);
        cluster.reassign("t", 1);
        cluster.run(15_000);
        losePower(1, 2, 3);

        restoreDirectory(1, snapshot, Path.of("/data"), METADATA);
        start(1);
        cluster.run(5_000);
        assertThat(cluster.broker(1).disk().files().list(Path.of("/data2")))
                .anyMatch(name -> name.matches("t-0.*-stray"));
    }

    @Test
    void anIdleCounterAdvancesRarelyButShowsARollback() {
        begin(1, 2, 3);
        cluster.run(3_000);
        MemoryFileSystem snapshot = snapshot(2);
        long count = counter(2).published().count();
        cluster.run(22_000);
        assertThat(counter(2).published().count() - count).isBetween(2L, 3L);
        long end = writeWithoutThird();

        restore(2, snapshot);
        assertWaitsForFirst(METADATA, end);
    }

    @Test
    void theEvidenceSurvivesPowerLossesOfBothBrokers() {
        begin(1, 2, 3);
        MemoryFileSystem snapshot = snapshot(2);
        writeForSeconds(4);
        long end = writeWithoutThird();
        restore(2, snapshot);
        for (int ms = 10; ms < 4_000; ms *= 3) {
            start(2, 3);
            cluster.run(ms);
            losePower(2, 3);
        }

        assertWaitsForFirst(METADATA, end);
    }

    @Test
    void oneOfTwoDirectoriesLosesOnlyItsOwnVotes() throws IOException {
        cluster = new CalmCluster(Map.of("log.dirs", "/data,/data2"));
        begin(1, 2, 3);
        assertThat(replica(2, "t").directory().path()).isEqualTo(Path.of("/data2"));
        MemoryFileSystem snapshot = snapshot(2);
        writeForSeconds(4);
        long end = writeWithoutThird();

        restoreDirectory(2, snapshot, Path.of("/data2"), "t");
        start(2, 3);
        cluster.runUntil(() -> cluster.leaderOf(METADATA + "-0") != 0);
        assertWaitsForFirst("t", end);
    }

    @Test
    void aLogThatIsYoungerThanTheSnapshotReturnsWithoutAVote() {
        cluster.start(4);
        cluster.run(3_000);
        MemoryFileSystem snapshot = snapshot(4);
        cluster.createTopic("t", 1, 4, 3);
        writeForSeconds(4);
        long end = writeWithoutThird();

        restore(4, snapshot);
        start(4);
        assertWaitsForFirst("t", end);
    }

    @Test
    void theSameSnapshotCanBeRestoredTwiceIntoALiveCluster() {
        begin(2, 1, 3);
        MemoryFileSystem snapshot = snapshot(2);
        long lostUntil = -1;
        for (int round = 0; round < 2; round++) {
            long end = writeForSeconds(4);
            restore(2, snapshot);
            start(2);
            awaitReplicated("t", 3, end);
            assertThat(counter(2).lostUntil()).isGreaterThan(lostUntil);
            lostUntil = counter(2).lostUntil();
        }

        losePower(1, 2, 3);
        start(2, 3);
        write("t");
        assertThat(counter(2).lostUntil()).isEqualTo(lostUntil);
    }

    @Test
    void partitionsWithOneOrTwoReplicasNeedNoOperator() {
        begin(2);
        cluster.reassign("t", 2, 1);
        cluster.createTopic("sole", 2);
        write("sole");
        writeForSeconds(3);
        MemoryFileSystem snapshot = snapshot(2);
        write("sole");
        cluster.createTopic("young", 2, 1);
        write("young");
        long end = writeForSeconds(4);

        restore(2, snapshot);
        start(2);
        awaitReplicated("t", 2, end);
        awaitReplicated("young", 2, 1);
        assertThat(write("sole")).isEqualTo(2);
    }

    @Test
    void aReplicaThatWasAloneInTheSnapshotDoesNotLeadAlone() {
        begin(2);
        MemoryFileSystem snapshot = snapshot(2);
        cluster.reassign("t", 2, 1);
        writeForSeconds(4);

        losePower(1);
        restore(2, snapshot);
        start(1, 2);
        cluster.runUntil(() -> replica(2, "t") != null);
        cluster.run(3_000);
        assertThat(cluster.leaderOf("t-0")).isNotEqualTo(2);
    }

    @Test
    void aBrokerThatLearnsOfItLateRestartsWithoutItsVotes() {
        begin(1, 2, 3);
        losePower(3);
        MemoryFileSystem snapshot = snapshot(2);
        long end = writeForSeconds(4);
        restore(2, snapshot);
        start(3);
        cluster.runUntil(cluster.broker(3)::isReady);
        handMetadataToThird();

        cluster.network.block(SimBroker.host(2), SimBroker.host(1));
        start(2);
        cluster.runUntil(() -> replica(2, "t") != null);
        cluster.run(10_000);
        cluster.network.unblockAll();
        cluster.runUntil(() -> !cluster.broker(2).isRunning());

        start(2);
        assertThat(counter(2).isRolledBack()).isTrue();
        awaitReplicated("t", 3, end);
    }

    @Test
    void allBrokersReturnFromOneStop() {
        begin(1, 2, 3);
        long end = writeForSeconds(3);
        for (int id = 1; id <= 3; id++) {
            SimBroker broker = cluster.broker(id);
            broker.stop();
            cluster.runUntil(() -> !broker.isRunning());
        }
        List<MemoryFileSystem> copies = List.of(snapshot(1), snapshot(2), snapshot(3));
        start(1, 2, 3);
        writeForSeconds(4);

        IntStream.of(1, 2, 3).forEach(id -> restore(id, copies.get(id - 1)));
        start(1, 2, 3);
        awaitReplicated("t", 3, end);
        assertNoRollback();
    }

    @Test
    void hangingAndFullDisksAreNoRollback() {
        begin(1, 2, 3);
        cluster.broker(2).process().hangDisk();
        writeForSeconds(4);
        losePower(2);
        cluster.broker(2).disk().fill(0);
        start(2);
        long end = writeForSeconds(4);
        losePower(2);
        cluster.broker(2).disk().makeRoom();

        start(2);
        awaitReplicated("t", 3, end);
        assertNoRollback();
    }

    private void begin(Integer... replicas) {
        cluster.start(3);
        cluster.createTopic("t", replicas);
        writeForSeconds(3);
    }

    private void restoreToBeforeATopic(String voters, int restored) {
        IntStream.of(1, 2, 3).forEach(id -> cluster.add(voters));
        awaitReady();
        cluster.run(3_000);
        MemoryFileSystem snapshot = snapshot(restored);
        cluster.createTopic("t", 1, 2, 3);
        writeForSeconds(4);
        restore(restored, snapshot);
        start(restored);
    }

    private void assertAllKnowTheTopic() {
        awaitReady();
        cluster.runUntil(() -> inSync("t") == 3);
        assertThat(List.of(1, 2, 3)).allMatch(id -> replica(id, "t").logEndOffset() == 9);
    }

    private void awaitReady() {
        IntStream.of(1, 2, 3).forEach(id -> cluster.runUntil(cluster.broker(id)::isReady));
    }

    /** Commits a record that broker 3 lacks, and leaves brokers 1 to 3 down. Returns the end offset. */
    private long writeWithoutThird() {
        losePower(3);
        long end = write("t");
        losePower(1, 2);
        return end;
    }

    private void assertWaitsForFirst(String leaderless, long end) {
        start(2, 3);
        cluster.run(12_000);
        assertThat(cluster.leaderOf(leaderless + "-0")).isZero();
        start(1);
        awaitReplicated("t", 3, end);
    }

    private void assertNoRollback() {
        assertThat(List.of(1, 2, 3)).allMatch(id -> counter(id).lostUntil() == -1);
    }

    private void awaitReplicated(String topic, int replicas, long end) {
        cluster.run(2_000);
        cluster.runUntil(() -> inSync(METADATA) == 3 && inSync(topic) == replicas);
        assertThat(replica(cluster.leaderOf(topic + "-0"), topic).logEndOffset())
                .isEqualTo(end);
    }

    private int inSync(String topic) {
        int leader = cluster.leaderOf(topic + "-0");
        return leader == 0
                ? 0
                : replica(leader, topic).group().core().inSyncReplicas().size();
    }

    private void handMetadataToThird() {
        Replica first = replica(1, METADATA);
        first.loop().execute(() -> first.group().transferLeadership(3));
        cluster.runUntil(() -> cluster.leaderOf(METADATA + "-0") == 3);
    }

    private long writeForSeconds(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            write("t");
            cluster.run(500);
        }
        return write("t");
    }

    /** Returns the end offset after one acknowledged record. */
    private long write(String topic) {
        cluster.runUntil(() -> cluster.leaderOf(topic + "-0") != 0);
        Replica leader = replica(cluster.leaderOf(topic + "-0"), topic);
        cluster.append(leader);
        return leader.logEndOffset();
    }

    private void start(int... ids) {
        IntStream.of(ids).forEach(id -> cluster.broker(id).start());
    }

    private void losePower(int... ids) {
        IntStream.of(ids).forEach(id -> cluster.broker(id).losePower());
    }

    private MemoryFileSystem snapshot(int id) {
        return cluster.broker(id).disk().snapshot();
    }

    private void restore(int id, MemoryFileSystem snapshot) {
        cluster.broker(id).kill();
        cluster.broker(id).disk().restore(snapshot);
    }

    private void restoreDirectory(int id, MemoryFileSystem snapshot, Path directory, String topic) throws IOException {
        FileSystem disk = cluster.broker(id).disk().files();
        disk.rename(directory, Path.of("/replaced"));
        Path log = directory.resolve(topic + "-0");
        disk.createDirectories(log);
        for (Path folder : List.of(directory, log)) {
            for (String name : snapshot.list(folder)) {
                Path file = folder.resolve(name);
                if (!file.equals(log)) {
                    SmallFiles.write(disk, file, ByteBuffer.wrap(SmallFiles.read(snapshot, file)));
                }
            }
        }
    }

    private DirectoryCounter counter(int id) {
        return cluster.broker(id)
                .broker()
                .replicas()
                .directories()
                .opened()
                .get(0)
                .counter();
    }

    private Replica replica(int broker, String topic) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals(topic + "-0"))
                .findFirst()
                .orElse(null);
    }
}
