package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.ReadResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaReadsTest extends RecoveryFixture {
    private TestTiering tiering;
    private int leader;

    @BeforeEach
    void write() {
        tiering = new TestTiering(cluster);
        leader = cluster.awaitLeader();
        List.of("a", "b", "c").forEach(value -> cluster.produce(leader, Batches.of(value)));
    }

    @Test
    void deletedRecordsAreNotReadFromAnObjectThatStillHoldsThem() throws IOException {
        tiering.tier();
        cluster.deleteRecords(leader, 2);

        assertThat(await(read(1))).isInstanceOf(ReadResult.OutOfRange.class);
        assertThat(tieredRecords(read(2))).contains("2:c");
    }

    /** An offset out of range would make a consumer skip records. */
    @Test
    void aReadWhoseSegmentIsDroppedMeanwhileContinuesInTheObjectStore() throws IOException {
        // The records leave the broker's memory.
        cluster.loop.advance(15_000);
        cluster.broker(leader).holdDisk();
        CompletableFuture<ReadResult> read = read(0);
        tiering.tier();
        assertThat(read).isNotDone();

        cluster.broker(leader).releaseDisk();
        assertThat(tieredRecords(read)).startsWith("0:a");
    }

    private CompletableFuture<ReadResult> read(long offset) {
        CompletableFuture<ReadResult> read = CompletableFuture.completedFuture(cluster.replica(leader))
                .thenComposeAsync(replica -> replica.reads().readCopy(offset, 1 << 20), cluster.loop);
        cluster.loop.run();
        return read;
    }

    private ReadResult await(CompletableFuture<ReadResult> read) {
        cluster.await(read::isDone);
        return read.join();
    }

    private List<String> tieredRecords(CompletableFuture<ReadResult> read) {
        ReadResult.Tiered tiered = (ReadResult.Tiered) await(read);
        List<String> records = Batches.records(tiered.bytes());
        tiered.bytes().release();
        return records;
    }
}
