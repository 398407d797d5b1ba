package io.flotilla.broker.resume;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks from where groups can resume after a restore or failover without skipping work. An application writes its output before it
 * commits or acknowledges, so progress is safe once the backup or standby has every record that existed after it. Not thread-safe.
 *
 * @param <K> names a group's partition
 */
public final class SafeProgress<K, P extends Progress<P>> {
    /** Covers the usual lag of tiered topics. With a longer lag, the safe progress advances in larger steps. */
    private static final int MAX_WAITING = 4;

    private record Snapshot<K, P>(Map<K, P> progress, UnsavedRecords unsaved) {}

    private final P nothing;
    private Map<K, P> safe;

    /** Oldest first. */
    private final List<Snapshot<K, P>> waiting = new ArrayList<>();

    /**
     * Continues from what is known to be safe.
     *
     * @param nothing the progress of a group that restarts at offset 0. Without any progress, it could reset to the end
     */
    public SafeProgress(Map<K, P> safe, P nothing) {
        this.safe = new HashMap<>(safe);
        this.nothing = nothing;
    }

    /**
     * Takes the newest progress of all groups, and returns the safe progress for each of its keys.
     *
     * @param unsaved from a survey that began after {@code newest} was read
     */
    public Map<K, P> advance(Map<K, P> newest, UnsavedRecords unsaved) {
        waiting.replaceAll(snapshot ->
                new Snapshot<>(snapshot.progress(), snapshot.unsaved().remainingIn(unsaved)));
        waiting.add(new Snapshot<>(newest, unsaved));
        while (!waiting.isEmpty() && waiting.get(0).unsaved().isEmpty()) {
            safe = new HashMap<>(waiting.remove(0).progress());
        }
        if (waiting.size() > MAX_WAITING) {
            waiting.remove(MAX_WAITING);
        }
        Map<K, P> result = new HashMap<>();
        newest.forEach((key, now) -> {
            // A group that has moved back writes its output again.
            safe.computeIfPresent(key, (same, before) -> now.includes(before) ? before : before.limitedTo(now));
            result.put(key, safe.getOrDefault(key, nothing).limitedTo(now));
        });
        return result;
    }

    /** Returns the records that keep the safe progress from advancing, if they have done so for more than one call of {@link #advance}. */
    public UnsavedRecords overdue() {
        return waiting.size() > 1 ? waiting.get(0).unsaved() : UnsavedRecords.NONE;
    }
}
