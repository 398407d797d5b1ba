package io.flotilla.log.counter;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code counter}: two slots of equal size, overwritten in turn. So a write takes one sync and no free space, and a torn
 * write leaves the previous state. Blocking; not thread-safe.
 */
final class CounterFile {
    private static final Logger LOG = LoggerFactory.getLogger(CounterFile.class);

    private static final int PAGE_BYTES = 4096;
    private static final int MAX_SLOT_BYTES = 8 << 20;

    /** A CRC of the rest of the slot, and the write's sequence number. */
    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

    private record Slot(long sequence, CounterState state) {}

    private final FileSystem files;
    private final Path file;

    /** 0 until this process has replaced the file: what it read may have been in the page cache only. */
    private int slotBytes;

    private long sequence;

    CounterFile(FileSystem files, Path file) {
        this.files = files;
        this.file = file;
    }

    /** Returns the empty state if the file is missing or corrupt. Peers then report a rollback, which is safe. */
    CounterState read() throws IOException {
        if (!files.exists(file)) {
            return CounterState.EMPTY;
        }
        List<Slot> intact = new ArrayList<>();
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            readSlot(handle, 0).ifPresent(intact::add);
            readSlot(handle, 1).ifPresent(intact::add);
        }
        if (intact.isEmpty()) {
            LOG.warn("{} is corrupt, so other brokers may report its directory as rolled back", file);
            return CounterState.EMPTY;
        }
        CounterState newest = Collections.max(intact, Comparator.comparingLong(Slot::sequence))
                .state();
        boolean mayLackLastWrite =
                intact.size() == 1 && !newest.history().runs().isEmpty();
        return mayLackLastWrite ? newest.advance(newest.history().lastRun().id(), -1) : newest;
    }

    private Optional<Slot> readSlot(FileHandle handle, int number) throws ShortageException {
        try {
            long bytes = handle.size() / 2;
            if (bytes < PAGE_BYTES || bytes > MAX_SLOT_BYTES) {
                return Optional.empty();
            }
            ByteBuffer slot = ByteBuffer.allocate((int) bytes);
            handle.read(slot, number * bytes);
            return slot.clear().getInt() == checksum(slot)
                    ? Optional.of(new Slot(slot.getLong(), CounterState.decode(slot)))
                    : Optional.empty();
        } catch (ShortageException e) {
            throw e;
        } catch (IOException | BufferUnderflowException e) {
            LOG.warn("Cannot read slot {} of {}: {}", number, file, e.toString());
            return Optional.empty();
        }
    }

    /** Stores a state durably. After a {@link ShortageException}, the caller may retry. */
    void write(CounterState state) throws IOException {
        ByteBuffer content = state.encode();
        int pages = (HEADER_BYTES + content.remaining() + PAGE_BYTES - 1) / PAGE_BYTES;
        int bytes = Math.max(slotBytes, pages * PAGE_BYTES);
        ByteBuffer slot = ByteBuffer.allocate(bytes).putInt(0).putLong(sequence).put(content);
        slot.putInt(0, checksum(slot)).clear();
        if (bytes != slotBytes || !overwrite(slot)) {
            slotBytes = 0;
            SmallFiles.replace(
                    files,
                    file,
                    ByteBuffer.allocate(2 * bytes)
                            .put(slot.duplicate())
                            .put(slot)
                            .flip());
            slotBytes = bytes;
        }
        sequence++;
    }

    /** Returns false if the file was deleted or truncated. */
    private boolean overwrite(ByteBuffer slot) throws IOException {
        try (FileHandle handle = files.open(file, FileSystem.Access.WRITE)) {
            if (handle.size() != 2L * slotBytes) {
                return false;
            }
            handle.write(new ByteBuffer[] {slot}, 1, (sequence % 2) * slotBytes);
            handle.sync();
            return true;
        }
    }

    private static int checksum(ByteBuffer slot) {
        return Checksum.of(slot.duplicate().clear().position(Integer.BYTES));
    }
}
