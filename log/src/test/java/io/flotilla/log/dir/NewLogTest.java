package io.flotilla.log.dir;

import static io.flotilla.log.LogFixture.ID;
import static io.flotilla.log.LogFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.flotilla.log.LogFixture;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.Losses;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The files of a new log, and what crashes and lost files do to it. */
class NewLogTest {
    /** Differs from the configuration that the fixture offers when it reopens the log. */
    private static final byte[] MEMBERS = {1, 2, 3};

    private LogFixture fixture;

    private void openDirectory() throws IOException {
        fixture = new LogFixture();
        fixture.hasPeers = true;
        fixture.directory = LogDirectory.open(fixture.disk, ROOT, LogFixture.IDENTITY, fixture.tasks.background);
    }

    private CompletableFuture<Void> create() throws IOException {
        fixture.directory.logs().openUnsynced(ID, MEMBERS, LogConfig.DEFAULT, 0, Losses.FETCHED);
        return syncNames();
    }

    private CompletableFuture<Void> syncNames() {
        return fixture.directory.logs().syncNames(fixture.tasks.loop);
    }

    private void createAndVote() throws IOException {
        fixture.await(create());
        fixture.await(fixture.directory.journal().save(ID.group(), new HardState(1, 1), fixture.tasks.loop));
    }

    @Test
    void aPowerLossAtAnyStepLeavesTheWholeLogOrNoTraceOfIt() throws IOException {
        Random random = new Random(5);
        boolean hasVoted = false;
        for (int changes = 0; !hasVoted; changes++) {
            assertThat(changes).isLessThan(30);
            for (int outcome = 0; outcome < 10; outcome++) {
                openDirectory();
                failAfter(changes);
                hasVoted = catchThrowable(this::createAndVote) == null;
                fixture.kill();
                fixture.disk.setFaults(Faults.none());
                fixture.disk.powerLoss(random);

                PartitionLog log = fixture.open();

                assertThat(log.flags().isForgetful()).isFalse();
                if (hasVoted || !fixture.report.created()) {
                    assertThat(log.configurations().get(0).bytes()).isEqualTo(MEMBERS);
                }
            }
        }
    }

    private void failAfter(int changes) {
        AtomicInteger left = new AtomicInteger(changes);
        fixture.disk.setFaults((operation, path) -> {
            if (operation.isChange() && left.getAndDecrement() <= 0) {
                throw new IOException("no power");
            }
        });
    }

    @Test
    void aNameThatComesDuringASyncWaitsForTheNext() throws IOException {
        openDirectory();
        CompletableFuture<Void> first = create();
        List<CompletableFuture<Void>> late = new ArrayList<>();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC_DIRECTORY) {
                late.add(syncNames());
                fixture.openAtMost(0);
            }
        });

        fixture.await(first);
        assertThat(late.get(0)).isNotDone();

        fixture.openFreely();
        assertThat(late.get(0)).isCompleted();
    }

    @Test
    void aLostSegmentNeedsARepair() throws IOException {
        openDirectory();
        createAndVote();
        fixture.kill();
        fixture.disk.delete(SegmentFiles.log(fixture.path(), 0));

        assertThat(fixture.tryOpen())
                .isInstanceOfSatisfying(
                        OpenResult.Damaged.class,
                        damaged -> assertThat(damaged.damage().file()).isEqualTo(SegmentFiles.log(fixture.path(), 0)));
    }

    @Test
    void aLostPartitionMetadataCountsAsLostState() throws IOException {
        openDirectory();
        createAndVote();
        fixture.kill();
        fixture.disk.delete(fixture.path().resolve(PartitionMetadata.FILE));

        assertThat(fixture.open().flags().isForgetful()).isTrue();
    }

    @Test
    void noFlippedBitOrTruncationChangesTheConfigurationUnnoticed() throws IOException {
        openDirectory();
        createAndVote();
        Path file = fixture.path().resolve(PartitionMetadata.FILE);
        byte[] intact = SmallFiles.read(fixture.disk, file);

        for (int position = 0; position < intact.length; position++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                SmallFiles.write(fixture.disk, file, ByteBuffer.wrap(intact));
                fixture.disk.flip(file, position, 1 << bit);
                assertRefusedOrUnchanged();
            }
            SmallFiles.write(fixture.disk, file, ByteBuffer.wrap(intact, 0, position));
            assertRefusedOrUnchanged();
        }
    }

    private void assertRefusedOrUnchanged() throws IOException {
        PartitionMetadata found = PartitionMetadata.find(fixture.disk, fixture.path());
        if (found != null) {
            assertThat(found.configuration()).isEqualTo(MEMBERS);
        }
    }
}
