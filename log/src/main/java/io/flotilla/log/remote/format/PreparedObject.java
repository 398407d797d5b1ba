package io.flotilla.log.remote.format;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.RemoteObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An object that is ready for upload. Its batches stay in the segment files, and a stream fails if they are no longer the ones that
 * {@link ObjectWriter} checked. Immutable.
 */
public final class PreparedObject implements ObjectStore.Content {
    /** Consecutive batches in a segment file. */
    record Run(Path file, long start, long end) {}

    private final FileSystem files;
    private final byte[] head;
    private final List<Run> runs;
    private final ObjectIndex index;
    private final byte[] encodedIndex;
    private final RemoteObject object;

    PreparedObject(
            FileSystem files,
            byte[] head,
            List<Run> runs,
            ObjectIndex index,
            byte[] encodedIndex,
            RemoteObject object) {
        this.files = files;
        this.head = head;
        this.runs = List.copyOf(runs);
        this.index = index;
        this.encodedIndex = encodedIndex;
        this.object = object;
    }

    /** Its entry for the manifest. */
    public RemoteObject object() {
        return object;
    }

    ObjectIndex index() {
        return index;
    }

    /** Where each leader epoch of its records starts, oldest first. */
    public List<EpochStart> epochs() {
        return index.epochs();
    }

    @Override
    public long length() {
        return object.size();
    }

    @Override
    public InputStream open() {
        return new Stream();
    }

    private final class Stream extends InputStream {
        private final InputStream tail = new ByteArrayInputStream(encodedIndex);
        private final CRC32C blockCrc = new CRC32C();
        private @Nullable FileHandle file;
        private int runNumber;
        private long readOfRun;
        private int blockNumber;
        private long position;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int at, int maxBytes) throws IOException {
            if (position < head.length) {
                int length = (int) Math.min(maxBytes, head.length - position);
                System.arraycopy(head, (int) position, target, at, length);
                check(target, at, length);
                return length;
            }
            if (runNumber == runs.size()) {
                return tail.read(target, at, maxBytes);
            }
            Run run = runs.get(runNumber);
            Block block = index.blocks().get(blockNumber);
            long from = run.start() + readOfRun;
            int length = (int) Math.min(maxBytes, Math.min(run.end() - from, block.endPosition() - position));
            if (file == null) {
                file = files.open(run.file(), FileSystem.Access.READ);
            }
            if (file.read(ByteBuffer.wrap(target, at, length).slice(), from) < length) {
                throw changed(run);
            }
            if (!check(target, at, length)) {
                throw changed(run);
            }
            readOfRun += length;
            if (from + length == run.end()) {
                close();
                runNumber++;
                readOfRun = 0;
            }
            return length;
        }

        /** Passes bytes of one block, and returns false if they complete it with a wrong CRC. */
        private boolean check(byte[] bytes, int at, int length) {
            Block block = index.blocks().get(blockNumber);
            blockCrc.update(bytes, at, length);
            position += length;
            if (position < block.endPosition()) {
                return true;
            }
            boolean intact = (int) blockCrc.getValue() == block.crc();
            blockCrc.reset();
            blockNumber++;
            return intact;
        }

        private IOException changed(Run run) {
            return new IOException(run.file() + " has changed since its batches were checked");
        }

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
                file = null;
            }
        }
    }
}
