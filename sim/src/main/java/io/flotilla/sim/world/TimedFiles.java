package io.flotilla.sim.world;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryHandle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * A process's view of its disk, in which syncs take the time that {@link SimDisk#setSpeed} sets. Reads and writes stay in the page
 * cache and take none; nor do the syncs of the thread that starts the broker. A sync covers nothing that is written while it runs.
 */
@NullMarked
final class TimedFiles extends WrappedFileSystem {
    private final SimDisk disk;
    private final MemoryFileSystem memory;
    private final SimProcess process;

    TimedFiles(SimDisk disk, SimProcess process) {
        super(disk.files());
        this.disk = disk;
        this.memory = disk.memory();
        this.process = process;
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        MemoryHandle handle = memory.open(file, access);
        return access == Access.WRITE ? new Handle(handle) : handle;
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        awaitSync(0);
        files.syncDirectory(directory);
    }

    @Override
    public Lock newLock() {
        return new SuspendingLock();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The join reports a failure.
    public void join(CompletableFuture<?> sync) {
        if (!sync.isDone()) {
            process.suspend(resume ->
                    sync.whenComplete((result, failure) -> process.world().after(0, resume)));
        }
        sync.join();
    }

    private void awaitSync(long bytes) {
        if (process.canSuspend()) {
            process.suspend(resume -> disk.afterSync(bytes, resume));
        }
    }

    private final class Handle extends WrappedFileHandle {
        private final MemoryHandle file;
        private long unsyncedBytes;

        Handle(MemoryHandle file) {
            super(file);
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) throws IOException {
            long bytes = 0;
            for (int i = 0; i < count; i++) {
                bytes += sources[i].remaining();
            }
            handle.write(sources, count, position);
            unsyncedBytes += bytes;
        }

        /** An append checks the size of a segment that it reopens, so this failure is a failed write. */
        @Override
        public long size() throws IOException {
            int failedReads = disk.failedReads();
            try {
                return handle.size();
            } finally {
                disk.addFailures(disk.failedReads() - failedReads);
            }
        }

        @Override
        public void sync() throws IOException {
            long bytes = unsyncedBytes;
            unsyncedBytes = 0;
            file.sync(() -> awaitSync(bytes));
        }
    }

    /** Lets virtual time pass while a task waits for the holder, which is suspended in a sync. */
    @SuppressWarnings("serial") // Never serialized.
    private final class SuspendingLock extends ReentrantLock {
        private final Queue<Runnable> waiters = new ArrayDeque<>();

        @Override
        public void lock() {
            while (!tryLock()) {
                process.suspend(waiters::add);
            }
        }

        @Override
        public void unlock() {
            super.unlock();
            if (!isLocked() && !waiters.isEmpty()) {
                process.world().after(0, waiters.remove());
            }
        }
    }
}
