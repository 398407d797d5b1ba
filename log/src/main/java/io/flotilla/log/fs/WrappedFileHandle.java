package io.flotilla.log.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** An open file that passes everything on to another handle, as {@link WrappedFileSystem} does. */
public abstract class WrappedFileHandle implements FileHandle {
    /** The other one. */
    protected final FileHandle handle;

    protected WrappedFileHandle(FileHandle handle) {
        this.handle = handle;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return handle.read(target, position);
    }

    @Override
    public void write(ByteBuffer[] sources, int count, long position) throws IOException {
        handle.write(sources, count, position);
    }

    @Override
    public boolean prefetch(long position, long count) throws IOException {
        return handle.prefetch(position, count);
    }

    @Override
    public void evict(long from, long to) {
        handle.evict(from, to);
    }

    @Override
    public FileChannel channel() {
        return handle.channel();
    }

    @Override
    public long size() throws IOException {
        return handle.size();
    }

    @Override
    public void truncate(long size) throws IOException {
        handle.truncate(size);
    }

    @Override
    public void sync() throws IOException {
        handle.sync();
    }

    @Override
    public void close() throws IOException {
        handle.close();
    }
}
