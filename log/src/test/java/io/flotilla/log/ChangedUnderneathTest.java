package io.flotilla.log;

import static io.flotilla.log.LogFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other programs delete or replace the files of an open log directory. */
class ChangedUnderneathTest {
    private static final String SEGMENT = "topic-0/00000000000000000000.log";

    private final LogFixture fixture = new LogFixture();

    @ParameterizedTest
    @ValueSource(strings = {"", "topic-0", SEGMENT, "hard-state.journal", "redo-0.journal"})
    void aFileThatLosesItsNameFailsTheDirectory(String name) throws IOException {
        openAndAppend();
        Path path = ROOT.resolve(name);
        fixture.disk.rename(path, path.resolveSibling("gone"));
        passSeconds(10);
        assertThat(fixture.failure.message()).contains(path.toString(), "deleted or replaced");
    }

    @Test
    void aWriteToAReplacedSegmentIsNoticedInTheNextSecond(@TempDir Path root) throws IOException {
        fixture.files = new JdkFileSystem();
        fixture.root = root;
        openAndAppend();
        Path segment = root.resolve(SEGMENT);
        SmallFiles.replace(fixture.files, segment, ByteBuffer.wrap(Files.readAllBytes(segment)));
        append();
        passSeconds(1);
        assertThat(fixture.failure.message()).contains(segment + " was deleted or replaced");
        fixture.directory.abandon();
    }

    @Test
    void aSegmentThatWasDeletedWhileClosedTakesNoAppend() throws IOException {
        openAndAppend();
        fixture.closeAndReopen();
        fixture.disk.delete(ROOT.resolve(SEGMENT));
        fixture.durable.clear();
        append();
        assertThat(fixture.durable).isEmpty();
        assertThat(fixture.failure.message()).contains("deleted or truncated");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aVolumeThatIsMountedLateStaysUntouched(int secondsUntilStop) throws IOException {
        openAndAppend();
        fixture.disk.rename(ROOT, Path.of("/hidden"));
        fixture.disk.createDirectories(fixture.path());
        passSeconds(secondsUntilStop);

        fixture.await(fixture.log.close().exceptionally(failure -> null));
        fixture.await(fixture.directory.close());
        assertThat(fixture.disk.list(ROOT)).containsExactly("topic-0");
        assertThat(fixture.disk.list(fixture.path())).isEmpty();
    }

    @Test
    void theBrokersOwnChangesAreNoFailure() throws IOException {
        openAndAppend();
        fixture.directory.files().rename(fixture.path(), ROOT.resolve("renamed"));
        fixture.directory.files().delete(ROOT.resolve("hard-state.journal"));
        passSeconds(10);
        assertThat(fixture.directory.failure()).isNull();
    }

    @Test
    void aBackupToolThatLinksCopiesAndTouchesFilesIsNoFailure(@TempDir Path root) throws IOException {
        fixture.files = new JdkFileSystem();
        fixture.root = root;
        openAndAppend();
        Path segment = root.resolve(SEGMENT);
        Files.delete(Files.createLink(root.resolve("link"), segment));
        Files.copy(segment, root.resolve("segment.bak"));
        Files.setLastModifiedTime(segment, FileTime.fromMillis(0));
        append();
        passSeconds(10);
        assertThat(fixture.directory.failure()).isNull();
        fixture.directory.abandon();
    }

    private void openAndAppend() throws IOException {
        fixture.open();
        append();
        append();
        passSeconds(1);
        assertThat(fixture.failure).isNull();
    }

    private void append() {
        fixture.log.append(Batches.leaderChange(1, 1), 1, fixture.now);
        fixture.tasks.runAll();
    }

    private void passSeconds(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            fixture.directory.upkeep(0);
            fixture.tasks.runAll();
        }
    }
}
