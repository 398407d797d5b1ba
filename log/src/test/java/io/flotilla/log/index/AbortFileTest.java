package io.flotilla.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.Seeds;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbortFileTest {
    private static final Path DIRECTORY = Path.of("/data");

    /** Each producer's transaction starts at ten times its id. */
    private static AbortedTransactions abortsOf(long... producerIds) {
        AbortedTransactions aborts = new AbortedTransactions();
        for (long id : producerIds) {
            aborts.add(id, 10 * id, 10 * id + 1, 10 * id + 2);
        }
        return aborts;
    }

    /** After a crash, the file can be longer than the newest snapshot says. */
    @Test
    void anAppendTruncatesTheEntriesThatNoSnapshotLists() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(DIRECTORY);
        AbortFile listed = AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1));
        listed.append(disk, DIRECTORY, abortsOf(2, 3));

        AbortFile continued = listed.append(disk, DIRECTORY, abortsOf(4));
        List<Long> producers = new ArrayList<>();
        continued.read(disk, DIRECTORY, 0, 100, aborted -> producers.add(aborted.producerId()));
        assertThat(producers).containsExactly(1L, 4L);
        assertThat(AbortFile.describe(disk, continued.path(DIRECTORY), 11).count())
                .isEqualTo(2);
    }

    /** A rebuild may find fewer transactions, or later first offsets, than an older snapshot counts on. */
    @Test
    void aFileOfAnotherGenerationIsRefused() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(DIRECTORY);
        AbortFile listed = AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1));
        AbortFile.empty(11, 2).append(disk, DIRECTORY, abortsOf(1));

        assertThatThrownBy(() -> listed.read(disk, DIRECTORY, 0, 100, aborted -> {}))
                .isInstanceOf(CorruptAbortFileException.class);
    }

    /** Compaction removes their markers next, and a consumer would drop the producer's later transactions. */
    @Test
    void forgottenTransactionsOfAFileAreNotListed() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(DIRECTORY);
        AbortIndex index = new AbortIndex();
        index.written(AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1, 2)));
        index.forgetBelow(21);

        assertThat(index.overlapping(0, 100).read(disk, DIRECTORY, 0, 100))
                .containsExactly(new AbortedTransaction(2, 20, 21));
    }

    @Test
    void anAppendSurvivesAPowerLoss() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(DIRECTORY);
        disk.syncDirectory(DIRECTORY.getParent());
        AbortFile file = AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1));
        disk.syncDirectory(DIRECTORY);
        disk.powerLoss(Seeds.nothingKept());

        List<Long> producers = new ArrayList<>();
        file.read(disk, DIRECTORY, 0, 100, aborted -> producers.add(aborted.producerId()));
        assertThat(producers).containsExactly(1L);
    }

    @Test
    void aFileWithOtherTransactionsOfTheSameGenerationIsRefused() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(DIRECTORY);
        AbortFile listed = AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1, 2));
        AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1, 3));

        assertThatThrownBy(() -> listed.read(disk, DIRECTORY, 0, 100, aborted -> {}))
                .isInstanceOf(CorruptAbortFileException.class);
    }

    /** A misdirected write leaves an intact entry, but hides the transaction that it overwrites. */
    @Test
    void anEntryInTheWrongPlaceIsRefused() throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.createDirectories(DIRECTORY);
        AbortFile file = AbortFile.empty(11, 1).append(disk, DIRECTORY, abortsOf(1, 2));
        byte[] bytes = SmallFiles.read(disk, file.path(DIRECTORY));
        System.arraycopy(bytes, AbortFile.ENTRY_BYTES, bytes, 0, AbortFile.ENTRY_BYTES);
        SmallFiles.replace(disk, file.path(DIRECTORY), ByteBuffer.wrap(bytes));

        assertThatThrownBy(() -> file.read(disk, DIRECTORY, 0, 100, aborted -> {}))
                .isInstanceOf(CorruptAbortFileException.class);
    }
}
