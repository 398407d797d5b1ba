package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.RecoveryFixture;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A process that can open no more files harms no replica, and goes on once it can. */
class TooManyOpenFilesTest extends RecoveryFixture {
    /** Its disk is as it was: nothing was set aside, kept as damaged, or made anew. */
    private void assertUnharmed(int broker) throws IOException {
        assertThat(cluster.broker(broker).files.list(Path.of("/data"))).noneMatch(name -> name.endsWith("-stray"));
        assertThat(cluster.broker(broker).files.list(LOG)).noneMatch(name -> name.endsWith(".quarantine"));
        assertThat(cluster.broker(broker).replicas().damaged()).isEmpty();
        assertThat(cluster.broker(broker).directory("/data").failure()).isNull();
        assertThat(cluster.replica(broker).group().core().isForgetful()).isFalse();
    }

    @Test
    void aReplicaIsOpenedOnceItsFilesCanBe() throws IOException {
        List<String> records = fillSegments(3);
        int follower = cluster.awaitLeader() % 3 + 1;
        for (int files = 0; files < 12; files++) {
            cluster.kill(follower);
            cluster.startWithSlowDisk(follower);
            cluster.broker(follower).openAtMost(files);
            cluster.loop.advance(5_000);
            boolean isOpen = cluster.replica(follower) != null;
            assertThat(cluster.broker(follower).replicas().damaged().values())
                    .allMatch(why -> why.contains("Raise the limit of open files"))
                    .hasSize(isOpen ? 0 : 1);
            assertThat(files > 0 || !isOpen).isTrue();
            cluster.broker(follower).openFreely();
            cluster.await(() -> cluster.replica(follower) != null);
            assertUnharmed(follower);
            assertAllHave(records);
        }
    }

    @Test
    void aNewReplicaJoinsItsGroupOnlyOnceItsDirectoryIsDurable() {
        cluster.broker(3).holdDisk();
        cluster.createTopic("new", 1);
        cluster.broker(3).releaseDisk((operation, path) -> {
            if (operation == Operation.SYNC_DIRECTORY && path.equals(Path.of("/data"))) {
                throw new TooManyOpenFilesException(path, null);
            }
        });
        cluster.loop.advance(5_000);
        boolean hasJoined = cluster.replica("new", 3) != null;
        boolean hasDirectory = cluster.broker(3).files.exists(Path.of("/data/new-0"));

        cluster.broker(3).openFreely();

        assertThat(hasDirectory).isTrue();
        assertThat(hasJoined).isFalse();
        cluster.await(() -> cluster.replica("new", 3) != null);
    }

    @Test
    void aReplicaIsOpenedOnceThereIsMemoryToReadIt() throws IOException {
        List<String> records = fillSegments(3);
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.kill(follower);
        cluster.startWithSlowDisk(follower);
        cluster.broker(follower).releaseDisk(Faults.readingWithoutMemory());
        cluster.loop.advance(5_000);
        assertThat(cluster.broker(follower).replicas().damaged()).hasSize(1);
        cluster.broker(follower).files.setFaults(Faults.none());
        cluster.await(() -> cluster.replica(follower) != null);
        assertUnharmed(follower);
        assertAllHave(records);
    }

    @Test
    void aLeaderThatCannotOpenItsFilesLeadsOnAndReadsThemLater() throws IOException {
        List<String> records = fillSegments(8); // More than is kept in memory.
        int leader = cluster.awaitLeader();
        cluster.broker(leader).openAtMost(0);
        assertThat(read(leader)).isInstanceOf(ReadResult.Unavailable.class);
        RangeChecksumResponse scrubbed = checksum(leader);
        assertThat(scrubbed.errorCode()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE.code());
        assertThat(scrubbed.errorMessage()).contains("Raise the limit of open files");
        cluster.loop.advance(5_000);
        assertThat(cluster.awaitLeader()).isEqualTo(leader);
        assertThat(cluster.replica(leader).isRepairing()).isFalse();

        cluster.broker(leader).openFreely();
        assertThat(read(leader)).isInstanceOf(ReadResult.Batches.class);
        assertThat(checksum(leader).errorCode()).isEqualTo(ErrorCode.NONE.code());
        assertUnharmed(leader);
        assertAllHave(records);
    }

    @Test
    void aFollowerIsSentWhatItLacksOnceTheLeaderHasMemoryForIt() {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        cluster.kill(follower);
        List<String> records = fillSegments(8); // More than is kept in memory.
        cluster.broker(leader).files.setFaults(Faults.readingWithoutMemory());
        cluster.start(follower);
        cluster.loop.advance(5_000);
        assertThat(cluster.replica(follower).logEndOffset()).isZero();

        cluster.broker(leader).files.setFaults(Faults.none());
        assertAllHave(records);
    }

    @Test
    void damageIsRepairedOnceThereIsMemoryToLookForIt() throws IOException {
        List<String> records = fillSegments(8); // More than is kept in memory.
        int follower = cluster.awaitLeader() % 3 + 1;
        cluster.awaitEqualReplicas();
        Path segment = LOG.resolve("00000000000000000000.log");
        cluster.broker(follower).files.flip(segment, SEGMENT_BYTES / 2, 1);
        cluster.broker(follower).files.setFaults(Faults.readingWithoutMemory());
        cluster.replica(follower).damaged(new Damage(segment, SEGMENT_BYTES / 2, "a bit has flipped"));
        cluster.loop.advance(5_000);
        assertThat(cluster.replica(follower).isRepairing()).isTrue();

        cluster.broker(follower).files.setFaults(Faults.none());
        cluster.await(() -> !cluster.replica(follower).isRepairing());
        assertThat(records(follower)).isEqualTo(records);
    }

    private ReadResult read(int broker) {
        CompletableFuture<ReadResult> read = new CompletableFuture<>();
        cluster.loop.execute(() ->
                cluster.replica(broker).reads().read(0, SEGMENT_BYTES, true).thenAccept(read::complete));
        cluster.await(read::isDone);
        if (read.join() instanceof ReadResult.Batches batches) {
            batches.bytes().release();
        }
        return read.join();
    }

    @Test
    void aLeaderThatCannotBeginASegmentTakesNoRecordsUntilItCan() throws IOException {
        List<String> records = fillSegments(1);
        int leader = cluster.awaitLeader();
        cluster.broker(leader).openAtMost(0);
        ErrorCode error = ErrorCode.NONE;
        for (int i = 0; i < 4 && error == ErrorCode.NONE; i++) {
            ProduceResult result = cluster.produce(leader, Batches.of("x".repeat(SEGMENT_BYTES / 3)));
            error = result.error();
            if (error == ErrorCode.NONE) {
                records.add(result.baseOffset() + ":");
            }
        }
        assertThat(error).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);

        cluster.broker(leader).openFreely();
        records.add(cluster.produce(leader, Batches.of("taken")).baseOffset() + ":taken");
        assertUnharmed(leader);
        cluster.losePower();
        cluster.startAll();
        assertAllHave(records);
    }

    @Test
    void aDeletedTopicGoesOnceFilesCanBeOpenedAndMakesRoomForOneOfTheSameName() throws IOException {
        for (int files = 0; files < 8; files++) {
            String name = "other" + files;
            cluster.createTopic(name, 1);
            cluster.broker(2).openAtMost(files);
            PartitionId fresh = new PartitionId(cluster.recreateTopic(name), 0);
            cluster.loop.advance(5_000);
            cluster.broker(2).openFreely();
            cluster.await(() -> cluster.broker(2).replicas().get(fresh) != null);
            assertUnharmed(2);
        }
    }
}
