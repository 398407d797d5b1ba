package io.flotilla.log.index;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * A file of the aborted transactions whose committed markers are in one segment, in the order of those markers. This record is what the
 * heap and the snapshots hold of it; bytes beyond {@code count} entries mean nothing. The methods that take a file system block.
 *
 * <p>An entry has producer id, first offset, marker offset and floor offset (int64 each), the generation (int32), and a CRC-32C (int32)
 * of the file's number, the entry's number and those fields.
 *
 * @param firstMarker names the file; no marker in it is lower
 * @param lastMarker the marker of its last entry
 * @param firstOffset none of its transactions begins below this offset
 * @param generation rises with each rebuild, which may find fewer transactions, so that no older snapshot accepts the new file
 * @param count its entries; 0 if the file must be rebuilt before it is read
 */
@NullMarked
public record AbortFile(long firstMarker, long lastMarker, long firstOffset, int generation, int count) {
    public static final String SUFFIX = ".aborted";
    public static final int ENTRY_BYTES = 40;

    private static final int FIRST = 8;
    private static final int MARKER = 16;
    private static final int FLOOR = 24;
    private static final int GENERATION = 32;
    private static final int CRC = 36;
    private static final int ENTRIES_PER_READ = 400;

    /** Returns a file without entries, to {@link #append} to. */
    public static AbortFile empty(long firstMarker, int generation) {
        return new AbortFile(firstMarker, firstMarker, firstMarker, generation, 0);
    }

    public Path path(Path directory) {
        return directory.resolve(String.format(Locale.ROOT, "%020d%s", firstMarker, SUFFIX));
    }

    public boolean needsRebuild() {
        return count == 0;
    }

    AbortFile invalidated() {
        return new AbortFile(firstMarker, lastMarker, firstOffset, generation, 0);
    }

    /** Writes and syncs at least one further entry, and returns the longer file. The next snapshot syncs the name. */
    public AbortFile append(FileSystem files, Path directory, AbortedTransactions entries) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
        long lowest = firstOffset;
        for (int i = 0; i < entries.size(); i++) {
            AbortedTransaction entry = entries.get(i);
            lowest = Math.min(lowest, entry.firstOffset());
            bytes.putLong(entry.producerId()).putLong(entry.firstOffset()).putLong(entry.markerOffset());
            bytes.putLong(entries.floorOffset(i)).putInt(generation);
            bytes.putInt(crc(bytes, i * ENTRY_BYTES, count + i));
        }
        if (count == 0 || !hasReadableEnd(files, directory)) {
            // Writing into an unreadable sector would fail the directory. Readers notice the hole and have the file
            // rebuilt.
            files.delete(path(directory));
        }
        try (FileHandle file = files.open(path(directory), FileSystem.Access.WRITE)) {
            long end = (long) count * ENTRY_BYTES;
            if (file.size() > end) {
                file.truncate(end);
            }
            file.write(new ByteBuffer[] {bytes.flip()}, 1, end);
            file.sync();
        }
        long last = entries.get(entries.size() - 1).markerOffset();
        return new AbortFile(firstMarker, last, lowest, generation, count + entries.size());
    }

    private boolean hasReadableEnd(FileSystem files, Path directory) throws ShortageException {
        try (FileHandle file = files.open(path(directory), FileSystem.Access.READ)) {
            load(file, directory, count - 1, 1);
            return true;
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            return false;
        }
    }

    /** Passes on those that begin below {@code toOffset} and whose marker is at or above {@code fromOffset}, in the file's order. */
    public void read(FileSystem files, Path directory, long fromOffset, long toOffset, Consumer<AbortedTransaction> out)
            throws CorruptAbortFileException, ShortageException {
        if (needsRebuild()) {
            throw new CorruptAbortFileException(this, directory, "waits for its rebuild");
        }
        try (FileHandle file = files.open(path(directory), FileSystem.Access.READ)) {
            if (load(file, directory, count - 1, 1).getLong(MARKER) != lastMarker) {
                throw new CorruptAbortFileException(this, directory, "does not end with marker " + lastMarker);
            }
            for (int next = countBelow(file, directory, fromOffset); next < count; next += ENTRIES_PER_READ) {
                ByteBuffer bytes = load(file, directory, next, Math.min(ENTRIES_PER_READ, count - next));
                for (int at = 0; at < bytes.capacity(); at += ENTRY_BYTES) {
                    if (bytes.getLong(at + FLOOR) >= toOffset) {
                        return;
                    } else if (bytes.getLong(at + FIRST) < toOffset) {
                        out.accept(new AbortedTransaction(
                                bytes.getLong(at), bytes.getLong(at + FIRST), bytes.getLong(at + MARKER)));
                    }
                }
            }
        } catch (CorruptAbortFileException | ShortageException e) {
            throw e;
        } catch (NoSuchFileException e) {
            throw new CorruptAbortFileException(this, directory, "is missing");
        } catch (IOException e) {
            throw new CorruptAbortFileException(this, directory, "cannot be read: " + e.getMessage());
        }
    }

    /** Describes a file by its own size and last entry, for tools that have no snapshot. {@link #read} checks the result. */
    public static AbortFile describe(FileSystem files, Path path, long firstMarker) throws IOException {
        try (FileHandle file = files.open(path, FileSystem.Access.READ)) {
            int count = (int) Math.min(Integer.MAX_VALUE, file.size() / ENTRY_BYTES);
            ByteBuffer last = ByteBuffer.allocate(ENTRY_BYTES);
            file.read(last, Math.max(0, count - 1L) * ENTRY_BYTES);
            return new AbortFile(firstMarker, last.getLong(MARKER), 0, last.getInt(GENERATION), count);
        }
    }

    private int countBelow(FileHandle file, Path directory, long markerOffset) throws IOException {
        int low = 0;
        int high = markerOffset <= firstMarker ? 0 : count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (load(file, directory, middle, 1).getLong(MARKER) < markerOffset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private ByteBuffer load(FileHandle file, Path directory, int first, int entries) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(entries * ENTRY_BYTES);
        if (file.read(bytes, (long) first * ENTRY_BYTES) < bytes.capacity()) {
            throw new CorruptAbortFileException(this, directory, "has fewer than " + count + " entries");
        }
        for (int i = 0; i < entries; i++) {
            int at = i * ENTRY_BYTES;
            if (bytes.getInt(at + CRC) != crc(bytes, at, first + i) || bytes.getInt(at + GENERATION) != generation) {
                throw new CorruptAbortFileException(this, directory, "fails its check at entry " + (first + i));
            }
        }
        return bytes;
    }

    private int crc(ByteBuffer bytes, int at, int number) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(firstMarker)
                .putInt(number)
                .flip());
        crc.update(bytes.slice(at, CRC));
        return (int) crc.getValue();
    }

    void writeTo(ByteBuf out) {
        out.writeLong(firstMarker).writeLong(lastMarker).writeLong(firstOffset);
        out.writeInt(generation).writeInt(count);
    }

    static AbortFile readFrom(ByteBuf in) {
        return new AbortFile(in.readLong(), in.readLong(), in.readLong(), in.readInt(), in.readInt());
    }
}
