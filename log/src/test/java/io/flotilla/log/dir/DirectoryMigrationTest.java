package io.flotilla.log.dir;

import static io.flotilla.log.LogFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogFixture;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.Seeds;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.StateFile;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Old directories after a power loss, whose acknowledged entries only the redo journal has. That of format 5 has hidden state files, and
 * one redo file that ends with its last frame.
 */
class DirectoryMigrationTest {
    private static final int ENTRIES = 11;
    private static final int SEEDS = 10;

    private LogFixture fixture;

    @ParameterizedTest
    @ValueSource(ints = {5, 7})
    void aDirectoryIsAtTheFloorBeforeItsFirstLogOpens(int format) throws IOException {
        unpack(format);
        openDirectory();

        assertThat(storedFormat()).isEqualTo(FormatGate.FLOOR);
        assertThat(hasNewVoteLayout()).isTrue();
        fixture.kill();
        assertOpensWhole();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 7})
    void aPowerLossAtAnyStepLosesNothing(int format) throws IOException {
        boolean isFinished = false;
        for (int changes = 0; !isFinished; changes++) {
            assertThat(changes).isLessThan(200);
            for (int seed = 0; seed < SEEDS; seed++) {
                unpack(format);
                isFinished = openUntilThePowerFails(changes);
                fixture.disk.powerLoss(seed == 0 ? Seeds.nothingKept() : Seeds.random(seed));

                assertThat(hasNewVoteLayout() && storedFormat() < FormatGate.FLOOR)
                        .as("an old release would open votes that it cannot read")
                        .isFalse();
                assertOpensWhole();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 7})
    void aDiskThatFillsAtAnyStepLosesNothing(int format) throws IOException {
        boolean isFinished = false;
        for (int changes = 0; !isFinished; changes++) {
            assertThat(changes).isLessThan(200);
            unpack(format);
            int[] left = {changes};
            fixture.disk.setFaults((operation, path) -> {
                if (operation.isChange() && left[0]-- == 0) {
                    fixture.disk.setCapacity(0);
                }
            });
            openDirectory();
            isFinished = left[0] >= 0;
            if (fixture.directory.journal() == null) {
                fixture.directory.raiseFormat(FormatGate.FLOOR + 1);
                assertThat(storedFormat()).isIn(format, FormatGate.FLOOR);
            }

            fixture.disk.setFaults(Faults.none());
            fixture.disk.setCapacity(Long.MAX_VALUE);
            fixture.directory.upkeep(0);
            assertThat(storedFormat()).isEqualTo(FormatGate.FLOOR);
            fixture.kill();
            fixture.disk.powerLoss(Seeds.nothingKept());
            assertOpensWhole();
        }
    }

    @Test
    void aMissingRedoFileIsALossOnceTheFormatRequiresIt() throws IOException {
        unpack(7);
        fixture.disk.delete(RedoJournal.file(ROOT, 1));

        assertThat(fixture.open().flags().isForgetful() || fixture.log.flags().isIncomplete())
                .isTrue();
    }

    private void unpack(int format) throws IOException {
        fixture = new LogFixture();
        fixture.hasPeers = true;
        fixture.unpack("format-" + format + "-journaled");
    }

    private void openDirectory() throws IOException {
        fixture.directory = LogDirectory.open(fixture.disk, ROOT, LogFixture.IDENTITY, fixture.tasks.background);
    }

    /** Returns whether so many changes of the disk were enough. */
    private boolean openUntilThePowerFails(int changes) {
        int[] left = {changes};
        fixture.disk.setFaults((operation, path) -> {
            if (operation.isChange() && left[0]-- <= 0) {
                throw new IOException("no power");
            }
        });
        try {
            openDirectory();
            fixture.directory.abandon();
        } catch (IOException e) {
            assertThat(e).hasStackTraceContaining("no power");
        }
        fixture.tasks.clear();
        fixture.disk.setFaults(Faults.none());
        return left[0] >= 0;
    }

    private void assertOpensWhole() throws IOException {
        PartitionLog log = fixture.open();
        assertThat(log.lastIndex()).isEqualTo(ENTRIES);
        assertThat(log.flags().isForgetful()).isFalse();
        assertThat(log.flags().isIncomplete()).isFalse();
        assertThat(fixture.directory.journal().load(LogFixture.ID.group())).isEqualTo(new HardState(7, 1));
        assertThat(fixture.directory.notes().registered()).hasValue(11);
        assertThat(fixture.directory.identity()).isEqualTo(LogFixture.IDENTITY);
        assertThat(fixture.disk.exists(StateFile.LAST_STOP.hidden(ROOT))).isFalse();
        fixture.close();
    }

    private int storedFormat() throws IOException {
        return MetaProperties.read(fixture.disk, ROOT).orElseThrow().formatVersion();
    }

    private boolean hasNewVoteLayout() throws IOException {
        return SmallFiles.readText(fixture.disk, ROOT.resolve(HardStateJournal.FILE))
                .startsWith("FLJ2");
    }
}
