package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.raft.message.ConfigurationCodec;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.wire.message.RangeChecksumResponse;
import io.flotilla.wire.record.EmptyBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is damaged on one replica is mended with what the others have, as far as they can do without it. */
class DamagedReplicaTest extends RecoveryFixture {
    @Test
    void aDamagedLogIsRepairedFromPeersBeforeItIsOpened() throws IOException {
        List<String> records = fillSegments(2);
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.stop(follower);
        Path segment = LOG.resolve("00000000000000000000.log");
        byte[] before = SmallFiles.read(cluster.broker(follower).files, segment);
        cluster.broker(follower).files.delete(segment);
        cluster.start(follower);
        cluster.await(() -> cluster.replica(follower) != null);
        assertThat(cluster.broker(follower).replicas().damaged()).isEmpty();
        assertThat(SmallFiles.read(cluster.broker(follower).files, segment)).isEqualTo(before);
        assertThat(records(cluster.awaitLeader())).isEqualTo(records);
    }

    /** What they have fits in, so there is no need to copy all of it. */
    @Test
    void aDamagedLogWaitsForOthersThatCannotReadTheirs() throws IOException {
        fillSegments(8); // More than is kept in memory.
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.stop(follower);
        cluster.broker(follower).files.delete(LOG.resolve("00000000000000000000.log"));
        List<Integer> others = cluster.brokersRunning(true);
        others.forEach(broker -> cluster.broker(broker).openAtMost(0));
        cluster.start(follower);
        cluster.loop.advance(5_000);
        Replica meanwhile = cluster.replica(follower);
        others.forEach(broker -> cluster.broker(broker).openFreely());
        assertThat(meanwhile).isNull();
        cluster.await(() -> cluster.replica(follower) != null);
        assertThat(cluster.replica(follower).group().core().isForgetful()).isFalse();
    }

    /** Recovery leaves such a log if the only snapshot is corrupt and the broker has lost a directory since the topic was created. */
    @Test
    void aLogWithEntriesButWithoutMembersIsReadmitted() throws IOException {
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.stop(follower);
        MemoryFileSystem files = cluster.broker(follower).files;
        for (String name : files.list(LOG)) {
            if (name.endsWith(".snapshot")) {
                files.delete(LOG.resolve(name));
            }
        }
        ByteBuf none = Unpooled.buffer();
        ConfigurationCodec.write(none, Configuration.NONE);
        SmallFiles.replace(
                files,
                SegmentFiles.snapshot(LOG, 0),
                ByteBuffer.wrap(Snapshots.empty(ByteBufUtil.getBytes(none)).encode()));
        cluster.start(follower);
        cluster.await(() -> cluster.replica(follower) != null
                && cluster.replica(follower).group().core().configuration().isVoter(follower));
        assertAllHave(List.of("0:a"));
    }

    /** Without it the other one could not be elected, so it waits for somebody to mend it. */
    @Test
    void oneOfTwoReplicasIsNotCopiedAnew() throws IOException {
        cluster.reassign(1, 2);
        cluster.await(() -> !cluster.assignment().isPending());
        damageWhatOthersHaveDeleted(2);
        cluster.start(2);
        cluster.loop.advance(10_000);
        assertThat(cluster.replica(2)).isNull();
        assertThat(cluster.broker(2).files.list(Path.of("/data"))).noneMatch(name -> name.endsWith("-stray"));
        cluster.deleteTopic(TestCluster.TOPIC);
        cluster.loop.advance(2_000);
    }

    @Test
    void aLogIsCopiedAnewWhereTheOthersHaveDeletedWhatIsDamaged() throws IOException {
        int follower = cluster.awaitLeader() % 3 + 1;
        damageWhatOthersHaveDeleted(follower);
        cluster.start(follower);
        cluster.await(() -> cluster.replica(follower) != null);
        cluster.produce(cluster.awaitLeader(), Batches.of("after"));
        assertAllHave(List.of("12:after"));
        cluster.await(() -> !cluster.replica(follower).group().core().isForgetful());
    }

    /** Stops a follower, and leaves it a log of which some is needed that is nowhere any more. */
    private void damageWhatOthersHaveDeleted(int follower) throws IOException {
        fillSegments(4);
        cluster.deleteRecords(cluster.awaitLeader(), 12);
        cluster.await(() -> cluster.replica(follower).logStartOffset() == 12);
        cluster.stop(follower);
        MemoryFileSystem files = cluster.broker(follower).files;
        String newest = files.list(LOG).stream()
                .filter(name -> name.endsWith(".snapshot"))
                .reduce((before, next) -> next)
                .orElseThrow();
        // The one before lists segments that are gone everywhere.
        files.flip(LOG.resolve(newest), 20, 1);
    }

    @Test
    void aFlippedBitIsNotServedAndRepairedWhileAnotherReplicaLeads() throws IOException {
        List<String> records = fillSegments(8); // More than is kept in memory.
        int leader = cluster.awaitLeader();
        Path segment = LOG.resolve("00000000000000000000.log");
        byte[] before = SmallFiles.read(cluster.broker(leader).files, segment);
        cluster.broker(leader).files.flip(segment, SEGMENT_BYTES / 2, 1);
        cluster.replica(leader).damaged(readUpToDamage(leader));
        int next = cluster.awaitLeaderOtherThan(leader);
        assertThat(cluster.replica(leader).isFailed()).isFalse();
        assertThat(records(next)).isEqualTo(records);
        cluster.await(() -> Arrays.equals(before, content(leader, segment)));
        assertThat(records(leader)).isEqualTo(records);
    }

    /** What comes before it is served. */
    private Damage readUpToDamage(int broker) {
        for (long offset = 0; ; ) {
            long from = offset;
            CompletableFuture<ReadResult> read = new CompletableFuture<>();
            cluster.loop.execute(() -> cluster.replica(broker)
                    .reads()
                    .read(from, SEGMENT_BYTES, true)
                    .thenAccept(read::complete));
            cluster.await(read::isDone);
            if (read.join() instanceof ReadResult.Damaged damaged) {
                return damaged.damage();
            }
            ReadResult.Batches batches = (ReadResult.Batches) read.join();
            batches.bytes().release();
            assertThat(batches.lastIndex()).isGreaterThanOrEqualTo(batches.firstIndex());
            offset = cluster.replica(broker).log().offsetAfter(batches.lastIndex());
        }
    }

    @Test
    void damageThatNobodyElseCanMendStaysAndIsNotServed() throws IOException {
        fillSegments(8);
        int leader = cluster.awaitLeader();
        cluster.awaitEqualReplicas();
        Path segment = LOG.resolve("00000000000000000000.log");
        for (int id = 1; id <= 3; id++) {
            cluster.broker(id).files.flip(segment, SEGMENT_BYTES / 2, 1);
        }
        byte[] damaged = SmallFiles.read(cluster.broker(leader).files, segment);
        cluster.replica(leader).damaged(readUpToDamage(leader));
        cluster.awaitLeaderOtherThan(leader);
        assertThat(content(leader, segment)).isEqualTo(damaged);
        assertThat(cluster.replica(leader).isFailed()).isFalse();
    }

    private byte[] content(int broker, Path file) {
        try {
            return SmallFiles.read(cluster.broker(broker).files, file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Replicas are compared by what no compaction has altered, however little that is. */
    @Test
    void whatFollowsACompactedPartIsARangeOfItsOwn() {
        int leader = cluster.awaitLeader();
        ByteBuf rest = Unpooled.buffer();
        EmptyBatch.write(rest, 0, 1, 1);
        cluster.produce(leader, rest);
        cluster.produce(leader, Batches.of("a"));
        RangeChecksumResponse altered = checksum(leader);
        assertThat(altered.lastIndex()).isEqualTo(altered.alteredIndex());
        RangeChecksumResponse following = checksum(leader, altered.lastIndex() + 1);
        assertThat(following.lastIndex()).isEqualTo(following.commitIndex()).isGreaterThan(altered.lastIndex());
    }
}
