package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.lifecycle.FoundLogs;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.LogId;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.record.EmptyBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replica whose log cannot be repaired in place is copied anew, but only while the others can do without it. */
class RebuildTest {
    private static final int SEGMENT_BYTES = 16_384;
    private static final Path DATA = Path.of("/data");

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("segment.bytes", String.valueOf(SEGMENT_BYTES)), 4);

    /** Fills some segments; what compaction leaves of a batch, at their end, makes all count as compacted. */
    private void fillAsIfCompacted(int leader) {
        for (int i = 0; i < 24; i++) {
            cluster.produce(leader, Batches.of("x".repeat(SEGMENT_BYTES / 3)));
        }
        ByteBuf rest = Unpooled.buffer();
        EmptyBatch.write(rest, 0, 1, 1);
        cluster.produce(leader, rest);
        cluster.awaitEqualReplicas();
    }

    private boolean isForgetful(int broker) {
        return cluster.replica(broker).group().core().isForgetful();
    }

    private boolean isCopiedAnew(int broker) {
        try {
            return cluster.broker(broker).files.list(DATA).stream().anyMatch(name -> name.endsWith("-stray"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void damage(int broker) throws IOException {
        Path segment = DATA.resolve(TestCluster.TOPIC + "-0").resolve("00000000000000000000.log");
        cluster.broker(broker).files.flip(segment, SEGMENT_BYTES / 2, 1);
        cluster.replica(broker).damaged(new Damage(segment, SEGMENT_BYTES / 2, "a bit has flipped"));
    }

    private void awaitCopiedAnew(int broker) {
        cluster.await(() -> isCopiedAnew(broker) && cluster.replica(broker) != null && !isForgetful(broker));
    }

    @Test
    void twoThatAreDamagedGoOneAfterTheOther() throws IOException {
        int leader = cluster.awaitLeader();
        fillAsIfCompacted(leader);
        int first = leader % 3 + 1;
        int second = first % 3 + 1;
        damage(first);
        damage(second);
        cluster.await(() -> {
            assertThat(isWhole(first) || isWhole(second))
                    .as("one of them is a full member at any moment")
                    .isTrue();
            return isCopiedAnew(first) && isCopiedAnew(second) && isWhole(first) && isWhole(second);
        });
        cluster.produce(cluster.awaitLeader(), Batches.of("after"));
        cluster.awaitEqualReplicas();
    }

    private boolean isWhole(int broker) {
        return cluster.replica(broker) != null && !isForgetful(broker);
    }

    /** The brokers that this one knows are 1, 2 and 3: what the fourth has cannot be told. */
    @Test
    void waitsWhileAReplicaCannotBeAsked() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        cluster.reassign(1, 2, 3, 4);
        cluster.await(() -> !cluster.assignment().isPending());
        fillAsIfCompacted(leader);
        damage(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();
    }

    /** Those who wait for what it has not committed yet would be told that it is lost. */
    @Test
    void aLeaderStaysAsItIsUntilAnotherTakesOver() throws IOException {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        int other = follower % 3 + 1;
        fillAsIfCompacted(leader);
        cluster.loseMessages(follower, true);
        cluster.loseMessages(other, true);
        damage(leader);
        cluster.loop.advance(1_000);
        assertThat(isCopiedAnew(leader)).isFalse();
        assertThat(cluster.leader()).isEqualTo(leader);

        cluster.loseMessages(follower, false);
        cluster.loseMessages(other, false);
        awaitCopiedAnew(leader);
    }

    /** By the next retry, the balancer may have given the leadership back. */
    @Test
    void aLeaderIsReplicatedAgainAsSoonAsAnotherTakesOver() throws IOException {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        int other = follower % 3 + 1;
        fillAsIfCompacted(leader);
        cluster.loseMessages(follower, true);
        cluster.loseMessages(other, true);
        damage(leader);
        cluster.loop.advance(1_000);
        cluster.loseMessages(follower, false);
        cluster.loseMessages(other, false);
        cluster.loop.advance(600);

        cluster.loop.execute(() -> cluster.replica(leader).group().transferLeadership(follower));
        cluster.loop.advance(200);

        assertThat(isCopiedAnew(leader)).isTrue();
    }

    @Test
    void doesNotWaitForSyncsThatWriteCachingLeavesOut() throws IOException {
        cacheWrites();
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        fillAsIfCompacted(leader);

        damage(damaged);

        awaitCopiedAnew(damaged);
    }

    @Test
    void withWriteCachingWaitsForAReplicaThatLags() throws IOException {
        cacheWrites();
        fillAsIfCompacted(1);
        cluster.loseMessages(3, true);
        cluster.produce(1, Batches.of("only on brokers 1 and 2"));
        cluster.loop.advance(200);

        damage(2);
        cluster.loop.advance(5_000);
        assertThat(isCopiedAnew(2)).isFalse();

        cluster.loseMessages(3, false);
        awaitCopiedAnew(2);
    }

    @Test
    void withWriteCachingWaitsForAReplicaThatHasNoVote() throws IOException {
        cacheWrites();
        fillAsIfCompacted(1);
        cluster.holdMetadata(true);
        cluster.transfer(1, 2);
        cluster.stop(1);
        cluster.replaceDisk(1);
        cluster.start(1);
        cluster.awaitEqualReplicas();
        assertThat(isForgetful(1)).isTrue();

        damage(3);
        cluster.loop.advance(5_000);
        assertThat(isCopiedAnew(3)).isFalse();

        cluster.holdMetadata(false);
        awaitCopiedAnew(3);
    }

    /** It has synced entries that the others hold only in the page cache. */
    @Test
    void aLogThatCannotBeOpenedIsReplicatedAgainWithWriteCaching() throws IOException {
        cacheWrites();
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        fillAsIfCompacted(leader);
        long committed = cluster.replica(leader).log().committedIndex();
        cluster.loop.execute(() -> cluster.replica(damaged).log().sync());
        cluster.await(() -> cluster.replica(damaged).log().commitMark() == committed);
        cluster.broker(damaged).directory("/data").markCommitted();
        cluster.loop.advance(1_000);
        cluster.stop(damaged);
        flipNewest(damaged, ".snapshot", 20);
        flipNewest(damaged, ".log", 100);

        cluster.start(damaged);

        awaitCopiedAnew(damaged);
    }

    /** No peer has a batch that could restore it. */
    @Test
    void aLogThatLostItsEmptyLastSegmentIsReplicatedAgain() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.loop.execute(() -> cluster.replica(damaged).log().retention().rollIfOlderThan(1, Long.MAX_VALUE / 2));
        cluster.loop.advance(1_000);
        cluster.stop(damaged);
        cluster.broker(damaged).files.delete(DATA.resolve(TestCluster.TOPIC + "-0/00000000000000000001.log"));

        cluster.start(damaged);

        awaitCopiedAnew(damaged);
        cluster.awaitEqualReplicas();
    }

    @Test
    void aCorruptTopicNameIsRewritten() throws IOException {
        int damaged = cluster.awaitLeader() % 3 + 1;
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        cluster.awaitEqualReplicas();
        LogId id = cluster.replica(damaged).log().id();
        Path log = DATA.resolve(id.directoryName());
        cluster.stop(damaged);
        PartitionMetadata.restore(cluster.broker(damaged).files, log, new LogId("garbled", id.topicId(), 0));

        cluster.start(damaged);

        cluster.await(() -> isWhole(damaged));
        cluster.awaitEqualReplicas();
        assertThat(PartitionMetadata.read(cluster.broker(damaged).files, log).id())
                .isEqualTo(id);
    }

    private void cacheWrites() {
        cluster.configureTopic(Map.of("segment.bytes", String.valueOf(SEGMENT_BYTES), "write.caching", "true"));
    }

    /** The other could decide nothing without it. */
    @Test
    void oneOfTwoStaysAsItIs() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        fillAsIfCompacted(leader);
        cluster.reassign(leader, damaged);
        cluster.await(() -> !cluster.assignment().isReassigning());
        damage(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();
        cluster.produce(cluster.awaitLeader(), Batches.of("after"));
    }

    @Test
    void waitsForAnotherReplicaThatLacksSomething() throws IOException {
        int leader = cluster.awaitLeader();
        fillAsIfCompacted(leader);
        int damaged = leader % 3 + 1;
        int full = damaged % 3 + 1;
        MemoryFileSystem disk = cluster.broker(full).files;
        disk.setCapacity(Long.MAX_VALUE - disk.freeSpace(DATA));
        cluster.produce(leader, Batches.of("x".repeat(SEGMENT_BYTES / 3)));
        cluster.loop.advance(1_000);
        damage(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();
        disk.setCapacity(Long.MAX_VALUE);
        cluster.broker(full).directory("/data").upkeep(0);
        awaitCopiedAnew(damaged);
    }

    @Test
    void waitsForAnotherReplicaThatIsBeingTakenIn() throws IOException {
        int wiped = cluster.awaitLeader();
        int leader = wiped % 3 + 1;
        int damaged = leader % 3 + 1;
        fillAsIfCompacted(wiped);
        cluster.holdMetadata(true);
        cluster.transfer(wiped, leader);
        cluster.stop(wiped);
        cluster.replaceDisk(wiped);
        cluster.start(wiped);
        cluster.await(() -> cluster.replica(wiped) != null
                && cluster.replica(wiped).log().commitMark()
                        == cluster.replica(leader).log().commitMark());
        assertThat(isForgetful(wiped)).isTrue();

        damage(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();

        cluster.holdMetadata(false);
        cluster.await(() -> !isForgetful(wiped));
        awaitCopiedAnew(damaged);
        cluster.produce(cluster.awaitLeader(), Batches.of("after"));
        cluster.awaitEqualReplicas();
    }

    /** Damages the log of a stopped broker so that it cannot be opened, where the others have deleted what would mend it. */
    private void stopAndDamage(int leader, int broker) throws IOException {
        for (int i = 0; i < 12; i++) {
            cluster.produce(leader, Batches.of("x".repeat(SEGMENT_BYTES / 3)));
        }
        cluster.deleteRecords(leader, 12);
        cluster.await(() -> cluster.replica(broker).logStartOffset() == 12);
        cluster.stop(broker);
        flipNewest(broker, ".snapshot", 20);
    }

    private void flipNewest(int broker, String suffix, int position) throws IOException {
        Path log = DATA.resolve(TestCluster.TOPIC + "-0");
        MemoryFileSystem files = cluster.broker(broker).files;
        List<String> names =
                files.list(log).stream().filter(name -> name.endsWith(suffix)).toList();
        files.flip(log.resolve(names.get(names.size() - 1)), position, 1);
    }

    @Test
    void whatCannotBeOpenedIsKeptUntilAllOthersAreThere() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        int other = damaged % 3 + 1;
        stopAndDamage(leader, damaged);
        cluster.stop(other);
        cluster.start(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();
        cluster.start(other);
        awaitCopiedAnew(damaged);
    }

    @Test
    void whatCannotBeOpenedIsKeptWhereAnotherReplicaHasLostAll() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        int other = damaged % 3 + 1;
        stopAndDamage(leader, damaged);
        cluster.stop(other);
        cluster.replaceDisk(other);
        cluster.start(other);
        cluster.start(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();
        // It would wait for its next try to notice that it is to stop.
        cluster.kill(damaged);
    }

    /** Nothing that the others have dropped is missing in it. */
    @Test
    void whatIsNotCompactedIsKeptWhereVotesAreForgotten() throws IOException {
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        cluster.stop(follower);
        cluster.broker(follower).files.flip(DATA.resolve(HardStateJournal.FILE), 8, 3);
        cluster.start(follower);
        assertThat(isForgetful(follower)).isTrue();
        cluster.await(() -> !isForgetful(follower));
        assertThat(isCopiedAnew(follower)).isFalse();
    }

    /** What it was closed for may take the log elsewhere, as a move to another directory does. */
    @Test
    void isNotBegunWhereAReplicaIsClosedForSomethingElse() {
        int broker = cluster.awaitLeader() % 3 + 1;
        Replica replica = cluster.replica(broker);
        LogDirectory directory = replica.directory();
        cluster.loop.execute(() -> {
            replica.beginAnew("it is of no use");
            cluster.broker(broker).replicas().whileClosed(replica, () -> {
                FoundLogs.setAside(directory, replica.log().id(), "it goes elsewhere");
                return CompletableFuture.completedFuture(null);
            });
        });
        cluster.await(() -> cluster.replica(broker) != null && cluster.replica(broker) != replica);
        cluster.loop.advance(1_000);
        assertThat(directory.failure()).isNull();
    }

    @Test
    void aCorruptLogIsSetAsideOnceThereIsSpaceForThat() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        stopAndDamage(leader, damaged);
        MemoryFileSystem files = cluster.broker(damaged).files;
        files.setFaults((operation, path) -> {
            if (operation == Operation.RENAME && path.equals(DATA.resolve(TestCluster.TOPIC + "-0"))) {
                throw new NoSpaceException("full", null);
            }
        });
        cluster.start(damaged);
        cluster.loop.advance(10_000);
        assertThat(isCopiedAnew(damaged)).isFalse();
        assertThat(cluster.replica(damaged)).isNull();

        files.setFaults(Faults.none());
        awaitCopiedAnew(damaged);
    }
}
