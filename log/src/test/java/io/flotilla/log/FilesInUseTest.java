package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.compact.Compactor;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileInUseException;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Windows neither replaces an open file nor renames its directory. Reads leave files open in the cache. */
class FilesInUseTest extends CompactedLog {
    FilesInUseTest() {
        fixture.disk.protectOpenFiles();
    }

    @BeforeEach
    void writeAndRead() {
        append("a", "1");
        append("a", "2");
        roll();
        assertThat(records()).contains("a=1");
    }

    @Test
    void compactionReplacesASegmentThatWasRead() throws IOException {
        compact(EVERYWHERE);

        assertThat(records()).contains("a=2").doesNotContain("a=1");
    }

    @Test
    void compactionWaitsForAnotherProgram() throws IOException {
        FileHandle scanner = openSegment();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            var compacted = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            var swapped = fixture.log.compaction().swap(compacted.segment());
            fixture.tasks.runAll();
            assertThat(swapped).isNotDone();

            scanner.close();
            fixture.openFreely();
            assertThat(swapped).isCompletedWithValue(true);
        }
        assertThat(records()).contains("a=2").doesNotContain("a=1");
    }

    @Test
    void deletionSucceedsOnceAnotherProgramHasClosedItsFile() throws IOException {
        FileHandle scanner = openSegment();
        fixture.await(fixture.log.close());
        assertThatThrownBy(() -> fixture.directory.logs().delete(LogFixture.ID)).isInstanceOf(FileInUseException.class);

        scanner.close();
        fixture.directory.logs().delete(LogFixture.ID);
        assertThat(fixture.disk.exists(fixture.path())).isFalse();
    }

    private FileHandle openSegment() throws IOException {
        return fixture.disk.open(SegmentFiles.log(fixture.path(), 0), FileSystem.Access.READ);
    }
}
