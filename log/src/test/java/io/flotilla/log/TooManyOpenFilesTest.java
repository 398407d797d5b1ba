package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Whole logs, and directories of them, are opened, moved and deleted by a process that can open few files. */
class TooManyOpenFilesTest extends TooManyOpenFilesFixture {
    @Test
    void aLogIsOpenedOnceItsFilesCanBe() throws IOException {
        byte[] expected = all(filled());
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            CountingFiles counting = new CountingFiles(fixture.disk);
            fixture.files = counting;
            fixture.kill();
            fixture.disk.powerLoss(Seeds.random(files));
            fixture.directory =
                    LogDirectory.open(counting, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
            int open = counting.open;
            fixture.openAtMost(files);
            boolean done = true;
            try {
                OpenResult result = openLog(fixture);
                assertThat(result).isInstanceOf(OpenResult.Opened.class);
            } catch (TooManyOpenFilesException e) {
                done = false;
                assertThat(counting.open).as("files left open").isEqualTo(open);
                fixture.openFreely();
                assertThat(openLog(fixture)).isInstanceOf(OpenResult.Opened.class);
            }
            fixture.openFreely();
            assertThat(LastStop.read(fixture.disk, LogFixture.ROOT)).isEqualTo(LastStop.KILLED);
            fixture.kill();
            assertWholeOnceReopened(fixture, expected);
            return done;
        });
    }

    private static OpenResult openLog(LogFixture fixture) throws IOException {
        return fixture.directory
                .logs()
                .open(LogFixture.ID, new byte[] {42}, fixture.config, fixture.now, Losses.FETCHED);
    }

    @Test
    void aDirectoryThatCannotBeOpenedIsLeftAsItIs() throws IOException {
        byte[] expected = all(filled());
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            fixture.kill();
            fixture.openAtMost(files);
            boolean done = true;
            try {
                fixture.directory =
                        LogDirectory.open(fixture.disk, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
                assertThat(fixture.directory.logs().list()).containsExactly(LogFixture.ID);
                fixture.kill();
            } catch (TooManyOpenFilesException e) {
                done = false;
            }
            assertWholeOnceReopened(fixture, expected);
            return done;
        });
    }

    @Test
    void aLogThatIsMadeIsWholeHoweverOftenThatIsTried() throws IOException {
        LogId id = new LogId("new", new UUID(9, 9), 0);
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            fixture.openAtMost(files);
            boolean done = true;
            try {
                openNew(fixture, id);
            } catch (TooManyOpenFilesException e) {
                done = false;
                assertThat(fixture.directory.logs().contains(id)).isFalse();
                fixture.disk.setFaults(Faults.none());
                openNew(fixture, id);
            }
            // Its name must be durable by now, or what it acknowledges could go with it.
            fixture.kill();
            fixture.disk.powerLoss(Seeds.random(files));
            fixture.disk.setFaults(Faults.none());
            fixture.open();
            assertThat(fixture.directory.logs().contains(id)).isTrue();
            assertThat(fixture.disk.list(LogFixture.ROOT)).noneMatch(name -> name.endsWith("-create"));
            assertNothingIsSetAside(fixture);
            return done;
        });
    }

    private static void openNew(LogFixture fixture, LogId id) throws IOException {
        assertThat(fixture.directory.logs().open(id, new byte[] {1}, fixture.config, fixture.now, Losses.FETCHED))
                .isInstanceOf(OpenResult.Opened.class);
    }

    @Test
    void aLogIsDeletedOrSetAsideAltogetherOrNotAtAll() throws IOException {
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            fixture.log.close();
            fixture.tasks.runAll();
            fixture.openAtMost(files);
            boolean done = true;
            try {
                fixture.directory.logs().setAside(LogFixture.ID, "");
            } catch (TooManyOpenFilesException e) {
                done = false;
                assertThat(fixture.directory.logs().contains(LogFixture.ID)).isTrue();
                assertThat(fixture.disk.exists(fixture.path())).isTrue();
                fixture.disk.setFaults(Faults.none());
                fixture.directory.logs().setAside(LogFixture.ID, "");
            }
            fixture.kill();
            fixture.disk.powerLoss(Seeds.random(files));
            fixture.disk.setFaults(Faults.none());
            assertThat(fixture.disk.exists(fixture.path())).isFalse();
            return done;
        });
    }

    @Test
    void aMoveIsTriedAgainToItsEnd() throws IOException {
        Path other = Path.of("/other");
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            LogDirectory to = LogDirectory.open(
                    fixture.disk, other, new MetaProperties("cluster", 1, new UUID(5, 6)), fixture.tasks.background);
            LogMove move = new LogMove(LogFixture.ID, fixture.directory, to);
            move.begin();
            List<SettledParts.Part> parts = new SettledParts(fixture.log).all();
            fixture.log.close();
            fixture.tasks.runAll();
            move.finish(parts);
            CompletableFuture<Void> adopted = move.adopt(fixture.tasks.loop);
            fixture.tasks.runAll();
            assertThat(adopted).isCompleted();
            boolean done = true;
            for (int left = files; ; left = MOST_FILES) {
                fixture.openAtMost(left);
                try {
                    move.commit();
                    break;
                } catch (TooManyOpenFilesException e) {
                    done = false;
                }
            }
            assertThat(to.failure()).isNull();
            assertThat(fixture.directory.failure()).isNull();
            to.abandon();
            fixture.kill();
            fixture.disk.powerLoss(Seeds.random(files));
            fixture.disk.setFaults(Faults.none());
            assertThat(fixture.disk.exists(fixture.path())).isFalse();
            LogDirectory again = LogDirectory.open(fixture.disk, other, to.identity(), fixture.tasks.background);
            assertThat(again.logs().list()).containsExactly(LogFixture.ID);
            return done;
        });
    }

    @Test
    void deletedLogsAreRemovedOnceTheyCanBeListed() throws IOException {
        LogFixture fixture = filled();
        fixture.log.close();
        fixture.tasks.runAll();
        fixture.directory.logs().delete(LogFixture.ID);
        fixture.openAtMost(0);
        fixture.tasks.runAll();
        fixture.directory.upkeep(0);
        fixture.disk.setFaults(Faults.none());
        assertThat(fixture.disk.list(LogFixture.ROOT)).anyMatch(name -> name.endsWith("-delete"));
        fixture.openFreely();
        assertThat(fixture.disk.list(LogFixture.ROOT)).noneMatch(name -> name.endsWith("-delete"));
    }
}
