package io.flotilla.log.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A disk that tells what is open, opened and read ahead on it, and can be slow to read from. */
public final class CountingFiles extends WrappedFileSystem {
    /** What was opened for reading, in order. */
    public final List<Path> opened = new ArrayList<>();
    /** Position and length of what was read ahead, in order. */
    public final List<List<Long>> prefetched = new ArrayList<>();
    /** Handles open at present, and the most there ever were. */
    public int open;

    public int mostOpen;
    /** Whether reads have to wait for the disk. */
    public boolean cold;
    /** Whether the first read brings the whole file into the page cache, as the kernel's read-ahead may. */
    public boolean warmsOnRead;
    /** The bytes from this position on have left the page cache. A read of any of them brings all back. */
    public long evictedFrom = Long.MAX_VALUE;

    public int reads;
    public long bytesRead;
    /** Done after a file was opened, before the caller has it. */
    public Runnable afterOpen = () -> {};

    public CountingFiles(FileSystem files) {
        super(files);
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        FileHandle handle = files.open(file, access);
        open++;
        mostOpen = Math.max(mostOpen, open);
        if (access != Access.WRITE) {
            opened.add(file);
        }
        afterOpen.run();
        return new Counted(handle);
    }

    /** Names of the files opened for reading, in order. */
    public List<String> openedNames() {
        return opened.stream().map(path -> path.getFileName().toString()).toList();
    }

    private final class Counted extends WrappedFileHandle {
        private boolean closed;

        Counted(FileHandle handle) {
            super(handle);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            reads++;
            cold &= !warmsOnRead;
            int count = handle.read(target, position);
            bytesRead += count;
            load(position, count);
            return count;
        }

        @Override
        public boolean prefetch(long position, long count) throws IOException {
            prefetched.add(List.of(position, count));
            return cold | load(position, count) | handle.prefetch(position, count);
        }

        /** Returns whether the range had evicted bytes. */
        private boolean load(long position, long count) {
            boolean evicted = position + count > evictedFrom;
            evictedFrom = evicted ? Long.MAX_VALUE : evictedFrom;
            return evicted;
        }

        @Override
        public void close() throws IOException {
            open -= closed ? 0 : 1;
            closed = true;
            handle.close();
        }
    }
}
