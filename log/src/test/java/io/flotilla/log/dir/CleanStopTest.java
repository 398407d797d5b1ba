package io.flotilla.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.Batches;
import io.flotilla.log.LogFixture;
import io.flotilla.log.Seeds;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.LastStop;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a clean stop, recovery assumes that everything is synced. A directory must record no other stop as clean. */
class CleanStopTest {
    private final LogFixture fixture = new LogFixture();

    @BeforeEach
    void fill() throws IOException {
        fixture.open();
        fixture.fill(3, 3);
    }

    private LastStop closeDirectory() throws IOException {
        fixture.await(fixture.directory.close());
        return LastStop.read(fixture.disk, LogFixture.ROOT);
    }

    private void closeLogAndFailItsBarrier(IOException failure) {
        fixture.directory.prepareToClose();
        fixture.await(fixture.log.close());
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE && path.getFileName().toString().startsWith("redo-")) {
                throw failure;
            }
        });
    }

    @Test
    void aStopIsCleanOnceAllLogsAreClosed() throws IOException {
        fixture.await(fixture.log.close());
        assertThat(closeDirectory()).isEqualTo(LastStop.CLEAN);
    }

    @Test
    void aStopIsNotCleanWhileALogIsOpen() throws IOException {
        assertThat(closeDirectory()).isEqualTo(LastStop.KILLED);
        fixture.kill();
    }

    @Test
    void aStopIsNotCleanIfALogClosedWithoutItsWrites() throws IOException {
        fixture.log.append(Batches.zeros(10), 1, 0);
        fixture.await(fixture.log.discard());
        assertThat(closeDirectory()).isEqualTo(LastStop.KILLED);
    }

    @Test
    void aStopIsNotCleanAfterTheDiskFailed() throws IOException {
        fixture.await(fixture.log.close());
        fixture.directory.fail("a sync failed", new IOException("broken"));
        assertThat(closeDirectory()).isEqualTo(LastStop.DISK_FAILED);
    }

    @Test
    void aStopIsNotCleanIfARedoBarrierFindsNoRoom() throws IOException {
        closeLogAndFailItsBarrier(new NoSpaceException("redo", null));
        assertThat(closeDirectory()).isEqualTo(LastStop.KILLED);
    }

    @Test
    void aStopDoesNotHideAPowerLossFromALogThatWasNotOpenedSince() throws IOException {
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.directory =
                LogDirectory.open(fixture.disk, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
        assertThat(closeDirectory()).isEqualTo(LastStop.POWER_LOST);
    }

    /** Later frames would follow one that may be torn, and a replay would not reach them. */
    @Test
    void aRedoBarrierThatFailsFencesTheDirectory() throws IOException {
        closeLogAndFailItsBarrier(new IOException("broken"));
        assertThatThrownBy(() -> fixture.directory.logs().delete(LogFixture.ID)).hasMessage("broken");

        assertThat(fixture.directory.failure()).isNotNull();
        assertThat(closeDirectory()).isEqualTo(LastStop.DISK_FAILED);
    }

    /** Another broker learns only from these stamps that its directory was rolled back. */
    @Test
    void aStopSavesTheNewestStampsOfOtherBrokers() throws IOException {
        List<DirectoryStamp> stamps = List.of(new DirectoryStamp(new UUID(5, 6), 7, 8));
        fixture.directory.counter().remember(2, stamps);
        fixture.closeAndReopen();

        assertThat(fixture.directory.counter().stampsOf(2)).isEqualTo(stamps);
        fixture.close();
    }
}
