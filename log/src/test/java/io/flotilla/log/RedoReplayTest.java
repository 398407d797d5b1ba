package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.recovery.RedoReplay;
import io.flotilla.log.redo.RedoFrame;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.redo.RedoLap;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays of journals that are larger than the reader's buffer, into empty segments. */
class RedoReplayTest {
    private static final Path ROOT = Path.of("/data");
    private static final UUID ID = new UUID(1, 2);
    private static final MetaProperties OWNER = new MetaProperties("cluster", 1, ID);
    private static final int LOGS = 10;
    private static final long MIB = 1 << 20;

    private final MemoryFileSystem disk = new MemoryFileSystem();
    private final Map<GroupId, Path> logs = new LinkedHashMap<>();
    private final Random random = new Random(1);
    private final RedoFrame frame = new RedoFrame();
    private RedoJournal journal;

    /** The bytes that the journal has made durable for each log. */
    private long journaled;

    @BeforeEach
    void create() throws IOException {
        for (int partition = 0; partition < LOGS; partition++) {
            Path directory = ROOT.resolve("topic-" + partition);
            SmallFiles.createDirectories(disk, directory);
            SmallFiles.replace(disk, SegmentFiles.log(directory, 0), "");
            logs.put(new GroupId(ID, partition), directory);
        }
        journal = new RedoJournal(disk, ROOT, ID, RedoLap.NONE, () -> 0);
        journal.createMissingFiles();
    }

    /** Journals the same random bytes for each log, and returns them. */
    private byte[] append(int bytes) throws IOException {
        byte[] data = new byte[bytes];
        random.nextBytes(data);
        frame.clear();
        logs.keySet().forEach(group -> frame.add(group, 0, journaled, new ByteBuffer[] {ByteBuffer.wrap(data)}, 1));
        assertThat(journal.hasRoomFor((long) LOGS * bytes, LOGS)).isTrue();
        journal.commit(frame, List.of());
        journaled += bytes;
        return data;
    }

    private RedoReplay.Result replay(FileSystem files) throws IOException {
        return RedoReplay.read(files, ROOT, OWNER, logs).run(Runnable::run, LastStop.POWER_LOST);
    }

    @Test
    void restoresBothLapsWithFewDescriptorsAndOneSyncPerLog() throws IOException {
        journal.setBytes(4 * MIB, 4 * MIB);
        ByteBuffer expected = ByteBuffer.allocate(400_000);
        while (journaled < 280_000) {
            expected.put(append(1 + random.nextInt(random.nextInt(4) == 0 ? 50_000 : 2_000)));
        }
        Segments segments = new Segments(12, true);

        RedoReplay.Result result = replay(segments);

        assertThat(result.newestLap()).isEqualTo(1);
        assertThat(result.damaged()).isFalse();
        assertThat(segments.mostOpen).isEqualTo(3);
        assertThat(segments.syncs).isEqualTo(LOGS);
        expected.flip();
        for (Path directory : logs.values()) {
            assertThat(ByteBuffer.wrap(SmallFiles.read(disk, SegmentFiles.log(directory, 0))))
                    .isEqualTo(expected);
        }
    }

    @Test
    void aLargerJournalTakesNoMoreHeap() throws IOException {
        append(50_000);
        allocatedByReplay();
        long small = allocatedByReplay();
        for (int i = 0; i < 50; i++) {
            append(50_000);
        }
        assertThat(allocatedByReplay() - small).as("for 25 MB more").isLessThan(2 * MIB);
    }

    private long allocatedByReplay() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Segments segments = new Segments(1_000, false);
        long before = threads.getCurrentThreadAllocatedBytes();
        replay(segments);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(segments.writtenBytes).isEqualTo(LOGS * journaled);
        return allocated;
    }

    @Test
    void failsIfTheJournalReadsDifferentlyTheSecondTime() throws IOException {
        append(1_000);
        RedoReplay found = RedoReplay.read(disk, ROOT, OWNER, logs);
        disk.flip(RedoJournal.file(ROOT, 0), 2_000, 1);
        assertThatThrownBy(() -> found.run(Runnable::run, LastStop.POWER_LOST))
                .hasMessageContaining("has changed at byte 512");
    }

    /** The third lap overwrites the first, whose last frames are needed until it has begun. */
    @Tag("ci")
    @Test
    void aPowerLossAtAnyStepOfShrinkingAFileLosesNothing() throws IOException {
        journal.setBytes(80 * MIB, 80 * MIB);
        while (journaled * LOGS < 37 * MIB) {
            append(400_000);
        }
        journal.setBytes(2_048, 2_048);
        append(1);
        Path file = RedoJournal.file(ROOT, 0);
        List<Long> sizes = new ArrayList<>();
        disk.setFaults((operation, path) -> {
            if (operation.isChange()) {
                sizes.add(sizeAfterCrash(file, true));
                sizes.add(sizeAfterCrash(file, false));
            }
        });
        append(1);
        assertThat(sizes).isNotEmpty();
        assertThat(sizes.get(0)).isGreaterThan(37 * MIB);
        assertThat(sizeAfterCrash(file, true)).isLessThan(33 * MIB);
    }

    /** Checks on a copy of the disk that a crash now leaves the journal free of corruption. */
    private long sizeAfterCrash(Path file, boolean losesUnsynced) throws IOException {
        MemoryFileSystem copy = disk.copy();
        if (losesUnsynced) {
            copy.powerLoss(random);
        }
        RedoReplay.Result result = RedoReplay.read(copy, ROOT, OWNER, Map.of()).run(Runnable::run, LastStop.POWER_LOST);
        assertThat(result.damaged()).isFalse();
        try (FileHandle handle = copy.open(file, FileSystem.Access.READ)) {
            return handle.size();
        }
    }

    /** Counts what happens to the segments. */
    private final class Segments extends WrappedFileSystem {
        private final int descriptors;
        private final boolean keepsWrites;
        private int open;
        private int mostOpen;
        private int syncs;
        private long writtenBytes;

        Segments(int descriptors, boolean keepsWrites) {
            super(disk);
            this.descriptors = descriptors;
            this.keepsWrites = keepsWrites;
        }

        @Override
        public long maxOpenFiles() {
            return descriptors;
        }

        @Override
        public FileHandle open(Path file, Access access) throws IOException {
            if (access != Access.WRITE) {
                return files.open(file, access);
            }
            open++;
            mostOpen = Math.max(mostOpen, open);
            return new WrappedFileHandle(files.open(file, access)) {
                @Override
                public void write(ByteBuffer[] sources, int count, long position) throws IOException {
                    writtenBytes += sources[0].remaining();
                    if (keepsWrites) {
                        super.write(sources, count, position);
                    }
                }

                @Override
                public void sync() throws IOException {
                    syncs++;
                    super.sync();
                }

                @Override
                public void close() throws IOException {
                    open--;
                    super.close();
                }
            };
        }
    }
}
