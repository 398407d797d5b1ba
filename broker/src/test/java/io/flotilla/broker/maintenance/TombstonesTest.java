package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.model.ReadResult;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What was deleted from a compacted partition stays deleted on all replicas, though each compacts for itself. */
class TombstonesTest {
    private static final int SEGMENT_BYTES = 16_384;
    private static final String LARGE = "x".repeat(SEGMENT_BYTES / 3);
    private static final Path DATA = Path.of("/data");
    private static final String DELETED = "deleted";

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            1,
            Map.of(
                    "cleanup.policy", "compact",
                    "segment.bytes", String.valueOf(SEGMENT_BYTES),
                    "delete.retention.ms", "0"),
            4);

    private int filled;

    private void put(String key, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
            builder.append(Batches.TIMESTAMP, key, value);
            cluster.produce(cluster.awaitLeader(), builder.build());
        }
    }

    /** Fills segments with records of keys of their own, and lets the brokers drop them from memory. */
    private void fill(int segments) {
        for (int i = 0; i < segments * 3; i++) {
            put("filler " + filled++, LARGE);
        }
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_000);
    }

    private void compact(int broker) {
        CompletableFuture<Compaction.Outcome> ended = cluster.broker(broker).compact(cluster.replica(broker));
        cluster.await(ended::isDone);
        assertThat(ended.join()).isEqualTo(Compaction.Outcome.COMPACTED);
    }

    /** What a replica says of a key to who reads all of it: the newest value, or null for a tombstone; nothing if it has no record. */
    private Map<String, String> newest(int broker) {
        Replica replica = cluster.replica(broker);
        Map<String, String> values = new TreeMap<>();
        long next = 0;
        while (next < replica.highWatermark()) {
            long offset = next;
            CompletableFuture<ReadResult> read = new CompletableFuture<>();
            cluster.loop.execute(() -> replica.read(offset, 1 << 20, true).thenAccept(read::complete));
            cluster.await(read::isDone);
            ByteBuf bytes = ((ReadResult.Batches) read.join()).bytes();
            BatchCursor cursor = new BatchCursor().wrap(bytes);
            while (cursor.next() == BatchCursor.Step.BATCH) {
                Records.forEach(cursor.batch(), 1 << 20, record -> values.put(record.keyText(), record.valueText()));
                next = cursor.batch().nextOffset();
            }
            bytes.release();
        }
        return values;
    }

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

    @Test
    void aKeyStaysDeletedOnABrokerThatMissedItsRemovalAndIsAddedBack() throws IOException {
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

        cluster.reassign(1, 2, 3);
        cluster.start(away);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitEqualReplicas();
        assertThat(newest(away).keySet()).contains("filler 0").doesNotContain(DELETED);
        assertThat(isCopiedAnew(away)).isTrue();
    }

    // ---- a log from before its replica forgot its votes: the others may have dropped tombstones that it lacks

    private void forgetVotes(int broker) throws IOException {
        cluster.broker(broker).files.flip(DATA.resolve(HardStateJournal.FILE), 8, 3);
    }

    private boolean isCopiedAnew(int broker) throws IOException {
        return cluster.broker(broker).files.list(DATA).stream().anyMatch(name -> name.endsWith("-stray"));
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
        assertThat(isCopiedAnew(outdated)).isTrue();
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
            assertThat(isCopiedAnew(broker)).isFalse();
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
        assertThat(cluster.replica(follower).log().isOutdated()).isTrue();
        cluster.loop.advance(5_000);
        assertThat(isCopiedAnew(follower)).isFalse();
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
