package io.flotilla.broker.logdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.RecoveryFixture;
import io.flotilla.broker.replica.TestBroker;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.ReadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas are moved to another log directory because the disk of theirs does not give all of them any more. */
class MoveOffBadDiskTest extends RecoveryFixture {
    private static final PartitionId ID = new PartitionId(TestCluster.topicId(TestCluster.TOPIC), 0);
    private static final Path SEGMENT = LOG.resolve("00000000000000000000.log");
    private static final Path MOVED =
            Path.of("/data2").resolve(LOG.getFileName()).resolve(SEGMENT.getFileName());

    {
        for (int id = 1; id <= 3; id++) {
            cluster.broker(id).addDirectory("/data2");
        }
    }

    private void move(int broker) {
        TestBroker on = cluster.broker(broker);
        on.moves().ask(ID, on.directory("/data2"));
        cluster.await(() -> cluster.replica(broker) != null && directory(broker).equals("/data2"));
    }

    private String directory(int broker) {
        return cluster.replica(broker).directory().path().toString();
    }

    /** How reads from each offset end. */
    private List<String> reads(int broker) {
        List<String> reads = new ArrayList<>();
        for (long offset = 0; offset < cluster.replica(broker).highWatermark(); offset++) {
            long from = offset;
            CompletableFuture<ReadResult> read = new CompletableFuture<>();
            cluster.loop.execute(
                    () -> cluster.replica(broker).reads().read(from, 1, true).thenAccept(read::complete));
            cluster.await(read::isDone);
            if (read.join() instanceof ReadResult.Batches batches) {
                reads.addAll(Batches.records(batches.bytes()));
                batches.bytes().release();
            } else {
                assertThat(read.join()).isInstanceOf(ReadResult.Damaged.class);
                reads.add("damaged");
            }
        }
        return reads;
    }

    private byte[] content(int broker, Path file) {
        try {
            return SmallFiles.read(cluster.broker(broker).files, file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void leaveAlone() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        fillSegments(8);
        // Nothing but the files has them then.
        cluster.loop.advance(5_000);
    }

    private boolean isSetAside() throws IOException {
        return cluster.broker(1).files.list(Path.of("/data")).stream().anyMatch(name -> name.endsWith("-stray"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOnlyReplicaKeepsAllThatCanBeRead(boolean isBadSector) throws IOException {
        leaveAlone();
        if (isBadSector) {
            cluster.broker(1).files.spoil(SEGMENT, SEGMENT_BYTES / 2);
        } else {
            cluster.broker(1).files.flip(SEGMENT, SEGMENT_BYTES / 2, 1);
        }
        List<String> before = reads(1);
        assertThat(before).hasSize(24).contains("damaged");
        move(1);
        assertThat(reads(1)).isEqualTo(before);
        assertThat(isSetAside()).isEqualTo(isBadSector);

        cluster.produce(cluster.awaitLeader(), Batches.of("afterwards"));
        cluster.stop(1);
        cluster.start(1);
        assertThat(directory(1)).isEqualTo("/data2");
        cluster.awaitLeader();
        assertThat(reads(1)).startsWith(before.toArray(String[]::new)).endsWith("24:afterwards");
    }

    @Test
    void whatOthersHaveIsRepairedWhereTheReplicaIsThen() throws IOException {
        fillSegments(8);
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.awaitEqualReplicas();
        byte[] whole = content(follower, SEGMENT);
        cluster.broker(follower).files.spoil(SEGMENT, SEGMENT_BYTES / 2);
        move(follower);
        cluster.await(() -> Arrays.equals(content(follower, MOVED), whole));
    }
}
