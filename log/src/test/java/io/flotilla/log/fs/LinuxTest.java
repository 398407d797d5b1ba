package io.flotilla.log.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the system calls do to the real page cache. */
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class LinuxTest {
    private static final int PAGE_BYTES = 4096;

    /** Whole folios of any size up to 2 MiB. */
    private static final int BYTES = 4 << 20;

    private final byte[] content = new byte[BYTES];
    private Path file;
    private FileHandle handle;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(content);
        file = directory.resolve("segment");
        handle = new JdkFileSystem().open(file, FileSystem.Access.WRITE);
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(file).type()), "needs ext4 or XFS");
    }

    @AfterEach
    void close() throws IOException {
        handle.close();
    }

    private void write(int bytes) throws IOException {
        handle.write(new ByteBuffer[] {ByteBuffer.wrap(content, 0, bytes)}, 1, 0);
    }

    private long cachedBytes() throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            MemorySegment mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            return PAGE_BYTES
                    * LongStream.iterate(0, at -> at < mapped.byteSize(), at -> at + PAGE_BYTES)
                            .filter(at -> mapped.asSlice(at, 1).isLoaded())
                            .count();
        }
    }

    @Test
    void evictionDropsSyncedPagesAndAReadNoticesTheDisk() throws IOException {
        write(BYTES);
        handle.sync();
        handle.evict(0, BYTES);
        assertThat(cachedBytes()).isZero();

        long before = Linux.blocksRead();
        assertThat(handle.prefetch(0, BYTES)).isTrue();
        assertThat(Linux.blocksRead()).isGreaterThan(before);
    }

    /** The file stays unsynced, so it cannot leave the page cache by itself. */
    @Test
    void aCachedFileNeedsNoDisk() throws IOException {
        write(BYTES);
        // Loading classes may read the disk.
        Linux.blocksRead();
        assertThat(file).hasBinaryContent(content);

        long before = Linux.blocksRead();
        Files.readAllBytes(file);
        assertThat(Linux.blocksRead()).isEqualTo(before);
    }

    /** The kernel itself drops a partial page if the range ends with the file. */
    @Test
    void evictionKeepsThePageOfTheNextAppend() throws IOException {
        write(BYTES - 100);
        handle.sync();
        handle.evict(0, BYTES - 100);

        assertThat(cachedBytes()).isBetween(1L, BYTES / 2L);
    }
}
