package io.flotilla.log.index;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The aborted transactions of one log: the older ones in {@link AbortFile}s, the newest in the heap. Only those with a committed marker
 * move to a file, so a truncation never changes one. No I/O. Not thread-safe.
 */
@NullMarked
public final class AbortIndex {
    /** The most entries that one write takes. */
    public static final int MAX_APPEND = 1 << 16;

    /** Entries of the heap that are to be appended to a file. */
    public record Append(AbortFile file, AbortedTransactions entries) {}

    /** Their markers follow those of all files. */
    private final AbortedTransactions recent = new AbortedTransactions();

    /** By first marker; their markers do not overlap. */
    private final NavigableMap<Long, AbortFile> files = new TreeMap<>();

    /** Entries of files with a lower marker do not count. */
    private long forgottenBelow;

    /** Those in the heap. */
    public AbortedTransactions recent() {
        return recent;
    }

    /** Returns the files that hold an entry that counts, oldest first. */
    public List<AbortFile> files() {
        return files.values().stream().filter(file -> !isObsolete(file)).toList();
    }

    /** Returns the oldest file if none of its entries counts any more, else null. */
    public @Nullable AbortFile obsoleteFile() {
        AbortFile oldest = files.isEmpty() ? null : files.firstEntry().getValue();
        return oldest != null && isObsolete(oldest) ? oldest : null;
    }

    private boolean isObsolete(AbortFile file) {
        return file.lastMarker() < forgottenBelow;
    }

    /** Whether the file still counts and has not been rebuilt since. It may have grown. */
    public boolean isCurrent(AbortFile file) {
        AbortFile current = files.get(file.firstMarker());
        return current != null && current.generation() == file.generation() && !isObsolete(current);
    }

    /** Returns those that may have records from one offset up to another. */
    public AbortedRanges overlapping(long fromOffset, long toOffset) {
        List<AbortFile> found = new ArrayList<>(0);
        for (AbortFile file : files.descendingMap().values()) {
            if (file.lastMarker() < fromOffset || isObsolete(file)) {
                break;
            } else if (file.firstOffset() < toOffset) {
                found.add(file);
            }
        }
        Collections.reverse(found);
        return new AbortedRanges(found, forgottenBelow, recent.overlapping(fromOffset, toOffset));
    }

    /** Forgets those whose marker is below an offset. The log must hold none of their records. */
    public void forgetBelow(long offset) {
        recent.dropBelow(offset);
        forgottenBelow = Math.max(forgottenBelow, offset);
    }

    /**
     * Plans the next write.
     *
     * @param segmentBase base offset of the segment that holds the oldest marker in the heap
     * @param endOffset only markers below it are written; it is committed, and not beyond that segment
     * @return null if fewer than {@code minEntries}, which is at least 1, can be written
     */
    public @Nullable Append nextAppend(long segmentBase, long endOffset, int minEntries) {
        int count = Math.min(recent.countBelow(endOffset), MAX_APPEND);
        if (count < minEntries) {
            return null;
        }
        AbortFile last = files.isEmpty() ? null : files.lastEntry().getValue();
        AbortFile file = last != null && last.firstMarker() >= segmentBase && !last.needsRebuild() && !isObsolete(last)
                ? last
                : AbortFile.empty(recent.get(0).markerOffset(), 0);
        return new Append(file, recent.head(count));
    }

    /** A file is durable with these entries, which leave the heap. */
    public void written(AbortFile file) {
        files.put(file.firstMarker(), file);
        recent.dropBelow(file.lastMarker() + 1);
    }

    public void remove(AbortFile file) {
        files.remove(file.firstMarker());
    }

    /** Marks the files with markers from one offset up to another for a rebuild. */
    public void invalidate(long fromOffset, long toOffset) {
        files.replaceAll(
                (first, file) -> first < toOffset && file.lastMarker() >= fromOffset ? file.invalidated() : file);
    }

    /** Returns the files that count in a log that ends at an offset, which must not lie within a file. */
    public List<AbortFile> filesBelow(long endOffset) {
        return files().stream().filter(file -> file.lastMarker() < endOffset).toList();
    }

    /** Writes the {@link #filesBelow}: the offset below which markers do not count int64, count int32, each {@link AbortFile}. */
    public void writeFilesTo(ByteBuf out, long endOffset) {
        List<AbortFile> listed = filesBelow(endOffset);
        out.writeLong(listed.isEmpty() ? 0 : forgottenBelow).writeInt(listed.size());
        listed.forEach(file -> file.writeTo(out));
    }

    /** Reads what {@link #writeFilesTo} wrote. */
    public void readFilesFrom(ByteBuf in) {
        forgottenBelow = in.readLong();
        for (int count = in.readInt(); count > 0; count--) {
            AbortFile file = AbortFile.readFrom(in);
            files.put(file.firstMarker(), file);
        }
    }
}
