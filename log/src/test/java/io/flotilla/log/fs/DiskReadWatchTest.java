package io.flotilla.log.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReadWatchTest {
    private static final int BYTES = 16 << 10;
    private static final int THREADS = 100;

    private final DiskReadWatch watch = new DiskReadWatch();
    private Path file;

    /** The file stays unsynced, so it cannot leave the page cache by itself. */
    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("segment"), new byte[BYTES]);
        readsFromDisk(); // Loading classes may read the disk.
    }

    @Test
    void aCachedFileNeedsNoDisk() throws IOException {
        assertThat(readsFromDisk()).isFalse();
    }

    @Test
    void anEvictedFileComesFromTheDiskHoweverFastThatIs() throws Exception {
        assumeTrue(Files.isReadable(Path.of("/proc/thread-self/io")), "needs Linux's I/O accounting");
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(file).type()), "needs ext4 or XFS");
        try (FileHandle handle = new JdkFileSystem().open(file, FileSystem.Access.WRITE)) {
            handle.sync();
            evict();
            assertThat(readsFromDisk()).isTrue();
            evict();
            assertThat(handle.prefetch(0, BYTES)).isTrue();
        }
    }

    @Test
    void threadsThatEndLeaveNoFilesOpen() throws Exception {
        assumeTrue(watch.bytesRead() != DiskReadWatch.UNKNOWN, "needs Linux's I/O accounting");
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long before = system.getOpenFileDescriptorCount();
        for (int i = 0; i < THREADS; i++) {
            Thread thread = new Thread(watch::bytesRead);
            thread.start();
            thread.join();
        }

        assertThat(system.getOpenFileDescriptorCount() - before).isLessThan(THREADS / 2);
    }

    @Test
    void anInterruptDoesNotEndTheWatch() {
        assumeTrue(watch.bytesRead() != DiskReadWatch.UNKNOWN, "needs Linux's I/O accounting");
        Thread.currentThread().interrupt();
        watch.bytesRead();
        assertThat(Thread.interrupted()).isTrue();

        assertThat(watch.bytesRead()).isNotNegative();
    }

    private void evict() throws Exception {
        Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0").start();
        assumeTrue(dd.waitFor() == 0, "needs GNU dd");
    }

    private boolean readsFromDisk() throws IOException {
        long before = watch.bytesRead();
        assertThat(Files.readAllBytes(file)).hasSize(BYTES);
        return watch.bytesRead() != before;
    }
}
