package io.flotilla.broker.resume;

import io.flotilla.wire.message.SavedOffsets.Offset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Tracks from where groups can resume after a restore or failover without skipping work. An application writes its output before
 * it commits, so an offset is safe once the backup or standby has every record that existed after the commit. Not thread-safe.
 */
public final class SafeOffsets {
    /** Covers the usual lag of tiered topics. With a longer lag, the safe offsets advance in larger steps. */
    private static final int MAX_WAITING = 4;

    private record Key(String group, UUID topicId, int partition) {
        Key(Offset offset) {
            this(offset.group(), offset.topicId(), offset.partition());
        }
    }

    private record Position(long offset, String metadata) {
        static final Position START = new Position(0, "");
    }

    private record Snapshot(List<Offset> offsets, UnsavedRecords unsaved) {}

    private final Map<Key, Position> safe = new HashMap<>();

    /** Oldest first. */
    private final List<Snapshot> waiting = new ArrayList<>();

    /** Continues from what an earlier coordinator saved. */
    public SafeOffsets(List<Offset> saved) {
        accept(saved);
    }

    /**
     * Returns the offsets to save, each with its distance from the safe one.
     *
     * @param unsaved from a survey that began after {@code committed} was read
     */
    public List<Offset> advance(List<Offset> committed, UnsavedRecords unsaved) {
        waiting.replaceAll(
                snapshot -> new Snapshot(snapshot.offsets(), snapshot.unsaved().remainingIn(unsaved)));
        waiting.add(new Snapshot(committed, unsaved));
        while (!waiting.isEmpty() && waiting.get(0).unsaved().isEmpty()) {
            accept(waiting.remove(0).offsets());
        }
        if (waiting.size() > MAX_WAITING) {
            waiting.remove(MAX_WAITING);
        }
        committed.forEach(this::followRewind);
        return committed.stream().map(this::withRewind).toList();
    }

    /** Returns the records that keep the safe offsets from advancing, if they have done so for more than one call of {@link #advance}. */
    public UnsavedRecords overdue() {
        return waiting.size() > 1 ? waiting.get(0).unsaved() : UnsavedRecords.NONE;
    }

    private void accept(List<Offset> offsets) {
        safe.clear();
        offsets.forEach(offset -> safe.put(
                new Key(offset),
                new Position(
                        offset.offset() - offset.rewind(),
                        offset.rewind() == 0 ? offset.metadata() : offset.rewoundMetadata())));
    }

    /** A group that has moved back writes its output again. */
    private void followRewind(Offset offset) {
        safe.computeIfPresent(
                new Key(offset),
                (key, position) -> position.offset() > offset.offset()
                        ? new Position(offset.offset(), offset.metadata())
                        : position);
    }

    /** A group without a safe offset restarts at 0. Without any offset, it could reset to the end. */
    private Offset withRewind(Offset offset) {
        Position position = safe.getOrDefault(new Key(offset), Position.START);
        long rewind = offset.offset() - position.offset();
        return rewind == 0
                ? offset
                : new Offset(
                        offset.group(),
                        offset.topicId(),
                        offset.partition(),
                        offset.offset(),
                        offset.metadata(),
                        rewind,
                        position.metadata());
    }
}
