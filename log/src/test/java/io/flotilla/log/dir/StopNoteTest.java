package io.flotilla.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogFixture;
import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.LastStop;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StopNoteTest {
    @Test
    @Timeout(60)
    void aFailureIsNotReplacedByWhatAnotherThreadIsNoting() throws IOException, InterruptedException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(LogFixture.ROOT);
        CountingFiles files = new CountingFiles(disk);
        StopNote note = new StopNote(files, LogFixture.ROOT);
        note.running(List.of(LogFixture.ID));
        Thread failing = new Thread(note::failed);
        files.afterOpen = () -> {
            files.afterOpen = () -> {};
            failing.start();
            while (failing.getState() != Thread.State.WAITING && failing.isAlive()) {
                Thread.onSpinWait();
            }
        };
        note.recovered(LogFixture.ID);
        failing.join();
        assertThat(LastStop.read(disk, LogFixture.ROOT)).isEqualTo(LastStop.DISK_FAILED);
    }

    @Test
    void aFailureIsNotedWhereverTheProcessIsKilledMeanwhile() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(LogFixture.ROOT);
        LastStop.running(disk, LogFixture.ROOT, LastStop.KILLED);
        int[] left = {1};
        disk.setFaults((operation, path) -> {
            if (operation.isChange() && left[0]-- <= 0) {
                throw new IOException("killed");
            }
        });
        try {
            LastStop.failed(disk, LogFixture.ROOT);
        } catch (IOException e) {
            // Killed after the first change.
        }
        disk.setFaults((operation, path) -> {});
        assertThat(LastStop.read(disk, LogFixture.ROOT)).isEqualTo(LastStop.DISK_FAILED);
    }
}
