package io.flotilla.log.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** One replica's committed {@link Manifest}, and the entries of its log that will change it once they commit. Not thread-safe. */
public final class ManifestState {
    private record Pending(long index, UnaryOperator<Manifest> change) {}

    /** By index. */
    private final List<Pending> pending = new ArrayList<>();

    private Manifest committed;

    public ManifestState(Manifest committed) {
        this.committed = committed;
    }

    public Manifest committed() {
        return committed;
    }

    /** The manifest once the whole log is committed. */
    public Manifest latest() {
        Manifest manifest = committed;
        for (Pending entry : pending) {
            manifest = entry.change().apply(manifest);
        }
        return manifest;
    }

    /** Whether the partition has ever been tiered, or is about to be. */
    public boolean isUsed() {
        return committed.isUsed() || !pending.isEmpty();
    }

    /** Notes a change that was appended to the log. */
    public void append(long index, int term, ManifestChange change) {
        pending.add(new Pending(index, manifest -> manifest.apply(index, term, change)));
    }

    /**
     * Notes the entry that opens a term. If it takes the place of entries that the manifest reflects, an unsafe recovery has given them
     * up, and new records will reuse the offsets from here on. The manifest then forgets the objects that hold those offsets.
     * If that takes a merged object whose earlier records the segments lack, a placeholder keeps those.
     *
     * @param offset the offset of the term's first record
     * @param firstLocalOffset where the log's first segment starts
     * @return whether the log must start at {@code firstLocalOffset}, because the other objects do not reach it. The manifest then forgets
     *     them too, which keeps retention from deleting the only copy of those records.
     */
    public boolean openTerm(long index, int term, long offset, long firstLocalOffset) {
        if (index > committed.index() || term <= committed.term()) {
            return false;
        }
        UnaryOperator<Manifest> whole = manifest -> manifest.rewind(index, term, offset);
        UnaryOperator<Manifest> split = manifest -> manifest.splitAt(offset).rewind(index, term, offset);
        UnaryOperator<Manifest> rewind = whole.apply(committed).endOffset() < firstLocalOffset ? split : whole;
        boolean leavesGap = rewind.apply(committed).endOffset() < firstLocalOffset;
        pending.add(new Pending(index, leavesGap ? manifest -> manifest.rewind(index, term, 0) : rewind));
        return leavesGap;
    }

    /** Applies the changes up to an index. */
    public void commit(long index) {
        while (!pending.isEmpty() && pending.get(0).index() <= index) {
            committed = pending.remove(0).change().apply(committed);
        }
    }

    /** Forgets the changes from an index on: the log was truncated. */
    public void truncateFrom(long index) {
        pending.removeIf(entry -> entry.index() >= index);
    }
}
