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
    /** More than the buffer of a direct write, and whole folios of any size up to 2 MiB. */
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

    private void write(int from, int to) throws IOException {
        int middle = from + (to - from) / 3;
        ByteBuffer[] parts = {
            ByteBuffer.wrap(content, from, middle - from), ByteBuffer.wrap(content, middle, to - middle)
        };
        handle.write(parts, parts.length, from);
    }

    private long cachedBytes() throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            MemorySegment mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            return FileHandle.PAGE_BYTES
                    * LongStream.iterate(0, at -> at < mapped.byteSize(), at -> at + FileHandle.PAGE_BYTES)
                            .filter(at -> mapped.asSlice(at, 1).isLoaded())
                            .count();
        }
    }

    @Test
    void evictionDropsSyncedPagesAndAReadNoticesTheDisk() throws IOException {
        write(0, BYTES);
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
        write(0, BYTES);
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
        write(0, BYTES - 100);
        handle.sync();
        handle.evict(0, BYTES - 100);

        assertThat(cachedBytes()).isBetween(1L, BYTES / 2L);
    }

    @Test
    void aDirectWriteBypassesThePageCacheAndTheNextWriteNeedsNoAlignment() throws IOException {
        assertThat(handle.minDirectBytes()).isLessThan(BYTES);
        handle.setDirect(true);
        write(0, BYTES - FileHandle.PAGE_BYTES);
        handle.setDirect(false);
        assertThat(cachedBytes()).isZero();

        write(BYTES - FileHandle.PAGE_BYTES, BYTES - 1);
        write(BYTES - 1, BYTES);
        assertThat(file).hasBinaryContent(content);
    }

    /** An odd position fails as every write does on a disk with larger blocks. */
    @Test
    void aRefusedDirectWriteGoesThroughThePageCache() throws IOException {
        write(0, 1);
        handle.setDirect(true);
        write(1, BYTES);

        assertThat(file).hasBinaryContent(content);
        assertThat(handle.minDirectBytes()).isEqualTo(Integer.MAX_VALUE);
    }
}
