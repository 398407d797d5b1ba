package io.flotilla.log.dir;

import static io.flotilla.log.LogFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogFixture;
import io.flotilla.log.Seeds;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.PlannedMove;
import io.flotilla.log.meta.StateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that were copied without their hidden files, over those of other data, or used by a release that knows no others. */
class HiddenCopiesTest {
    private static final Predicate<Path> HIDDEN =
            file -> file.getFileName().toString().startsWith(".");

    private final LogFixture fixture = new LogFixture();
    private final MemoryFileSystem disk = fixture.disk;

    /** What one process stored, and the disk after its end. */
    private record Run(int number, DirectoryStamp stamp, MemoryFileSystem files) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theVisibleFilesAreEnough(boolean stopsCleanly) throws IOException {
        Run last = run(1, stopsCleanly);
        copyToHiddenNames();
        delete(HIDDEN);

        assertOpensAs(last);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newerLeftoversNeitherContradictARestoreNorHideIt(boolean stopsCleanly) throws IOException {
        Run archived = run(1, stopsCleanly);
        Run later = run(2, true);
        copyToHiddenNames();
        restore(archived, HIDDEN.negate());

        assertOpensAs(archived);
        assertThat(fixture.directory.counter().lacks(later.stamp)).isTrue();
    }

    @Test
    void leftoversOfAnOlderReleaseDoNotCountBesideACleanStop() throws IOException {
        Run earlier = runOlderRelease(1);
        Run moved = run(2, true);
        restore(earlier, HIDDEN);

        assertOpensAs(moved);
    }

    @Test
    void anOlderReleasesArchiveIsNotJudgedByLeftovers() throws IOException {
        Run archived = runOlderRelease(1);
        Run later = run(2, true);
        copyToHiddenNames();
        restore(archived, HIDDEN.negate());

        assertThat(fixture.open().flags().isForgetful()).isFalse();
        assertThat(fixture.directory.counter().lacks(later.stamp)).isTrue();
    }

    @Test
    void anEmptiedDirectoryIsNew() throws IOException {
        runOlderRelease(1);
        delete(HIDDEN.negate());
        disk.delete(fixture.path());
        fixture.open();

        assertThat(fixture.directory.notes().registered()).isEmpty();
        assertThat(fixture.directory.counter().metadataOffset()).isEqualTo(-1);
    }

    @Test
    void theCopiesOfThePreviousReleaseAreDeleted() throws IOException {
        Run last = run(1, true);
        copyToHiddenNames();

        assertOpensAs(last);
        fixture.close();
        for (StateFile file : StateFile.values()) {
            assertThat(disk.exists(file.hidden(ROOT))).isFalse();
        }
    }

    /** It copies the text to the hidden name, where one without the mark would pass for that of an even older release. */
    @Test
    void thePreviousReleaseFindsTheMarkInEveryText() throws IOException {
        Path file = StateFile.LAST_STOP.visible(ROOT);
        fixture.open();
        assertThat(SmallFiles.readText(disk, file)).contains(LastStop.MARK);
        fixture.close();
        assertThat(SmallFiles.readText(disk, file)).contains(LastStop.MARK);
        LastStop.failed(disk, ROOT);
        assertThat(SmallFiles.readText(disk, file)).contains(LastStop.MARK);
    }

    @Test
    void theHiddenFilesCountAfterADowngradeWhereverThePowerFails() throws IOException {
        run(1, true);
        Run downgraded = runOlderRelease(2);
        Random random = new Random(1);
        for (int changes = 0; changes < 40; changes++) {
            restore(downgraded, file -> true);
            int[] left = {changes};
            disk.setFaults((operation, path) -> {
                if (operation.isChange() && left[0]-- <= 0) {
                    throw new IOException("no power");
                }
            });
            try {
                new DirectoryMigration(disk, ROOT).adoptHiddenFiles();
            } catch (IOException e) {
                assertThat(e).hasMessage("no power");
            }
            disk.setFaults(MemoryFileSystem.Faults.none());
            disk.powerLoss(random);

            assertOpensAs(downgraded);
            fixture.kill();
        }
    }

    @Test
    void anUpgradeNeedsNoFreeSpace() throws IOException {
        Run old = runOlderRelease(1);
        disk.setCapacity(0);
        new DirectoryMigration(disk, ROOT).adoptHiddenFiles();
        disk.setCapacity(Long.MAX_VALUE);

        assertOpensAs(old);
    }

    @Test
    void anOlderReleasesSealStillExposesAChangedVoteJournal() throws IOException {
        Run first = runOlderRelease(1);
        runOlderRelease(2);
        restore(first, file -> file.endsWith(HardStateJournal.FILE));
        fixture.hasPeers = true;

        assertThat(fixture.open().flags().isForgetful()).isTrue();
    }

    @Test
    void theHiddenFilesCountAfterADowngradeOnAFullDisk() throws IOException {
        run(1, true);
        Run downgraded = runOlderRelease(2);
        disk.setCapacity(0);
        new DirectoryMigration(disk, ROOT).adoptHiddenFiles();
        disk.powerLoss(Seeds.nothingKept());

        assertThat(new DirectoryCounter(disk, ROOT, LogFixture.IDENTITY::directoryId).lacks(downgraded.stamp))
                .isFalse();
        disk.setCapacity(Long.MAX_VALUE);
        assertOpensAs(downgraded);
    }

    private Run run(int number, boolean stopsCleanly) throws IOException {
        fixture.open();
        LogDirectory directory = fixture.directory;
        fixture.await(directory.journal().save(LogFixture.ID.group(), new HardState(number, 1), fixture.tasks.loop));
        directory.notes().noteRegistered(number);
        directory.notes().notePlannedMoves(moves(number));
        directory.counter().advance(number, number);
        directory.counter().save();
        if (stopsCleanly) {
            fixture.close();
        } else {
            fixture.kill();
        }
        return new Run(number, directory.counter().published(), disk.copy());
    }

    /** Leaves what release 0.5.0 would: untouched visible state files, and a seal without the mark. */
    private Run runOlderRelease(int number) throws IOException {
        Run before = new Run(0, null, disk.copy());
        DirectoryStamp stamp = run(number, true).stamp;
        copyToHiddenNames();
        restore(
                before,
                file -> List.of(StateFile.values()).stream().anyMatch(state -> file.equals(state.visible(ROOT))));
        String seal = StopSeal.of(disk, ROOT, List.of());
        String lines = seal.substring(seal.indexOf('\n') + 1).replace(LastStop.MARK + "\n", "");
        SmallFiles.replace(disk, StateFile.LAST_STOP.hidden(ROOT), "CLEAN " + StopSeal.withChecksum(lines));
        return new Run(number, stamp, disk.copy());
    }

    /** As releases 0.6.0 to 0.8.0 do with each write. */
    private void copyToHiddenNames() throws IOException {
        for (StateFile file : StateFile.values()) {
            SmallFiles.replace(disk, file.hidden(ROOT), ByteBuffer.wrap(SmallFiles.read(disk, file.visible(ROOT))));
        }
    }

    private static List<PlannedMove> moves(int number) {
        return List.of(new PlannedMove(LogFixture.ID.topicId(), 0, new UUID(9, number)));
    }

    private void assertOpensAs(Run run) throws IOException {
        assertThat(fixture.open().flags().isForgetful()).isFalse();
        assertThat(fixture.directory.counter().lacks(run.stamp)).isFalse();
        assertThat(fixture.directory.notes().registered()).hasValue(run.number);
        assertThat(fixture.directory.notes().plannedMoves()).isEqualTo(moves(run.number));
    }

    private void delete(Predicate<Path> chosen) throws IOException {
        for (Path file : disk.files(ROOT).stream().filter(chosen).toList()) {
            disk.delete(file);
        }
    }

    private void restore(Run run, Predicate<Path> chosen) throws IOException {
        delete(chosen);
        for (Path file : run.files.files(Path.of("/")).stream().filter(chosen).toList()) {
            SmallFiles.replace(disk, file, ByteBuffer.wrap(SmallFiles.read(run.files, file)));
        }
    }
}
