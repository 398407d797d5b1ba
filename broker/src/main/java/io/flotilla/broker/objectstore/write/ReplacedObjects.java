package io.flotilla.broker.objectstore.write;

import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.RemoteObject;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps sweeps from the objects that merges have replaced, while a reader or a restore may still hold a list that names them. They stay for
 * one sweep interval after the save of a list without them. Used on the replica's loop.
 */
final class ReplacedObjects {
    private static final long NOT_SAVED = Long.MAX_VALUE;

    /** Objects within {@code merged} stay until a monotonic time. */
    private record Merge(ObjectName merged, long untilMs) {}

    private final TierServices services;

    /** Oldest first. */
    private final List<Merge> merges = new ArrayList<>();

    ReplacedObjects(TierServices services) {
        this.services = services;
        // An earlier leader may have merged anything.
        add(new ObjectName(0, Long.MAX_VALUE, 0, 0));
    }

    /** Notes a merge. Call it before the next save. */
    void add(ObjectName merged) {
        merges.add(new Merge(merged, NOT_SAVED));
    }

    /** Whether the last saved list may name replaced objects. */
    boolean awaitsSave() {
        return !merges.isEmpty() && merges.getLast().untilMs() == NOT_SAVED;
    }

    /** Notes the save of a list that reflects all merges. */
    void saved() {
        long nowMs = services.elapsedMs();
        long untilMs = nowMs + services.settings().sweepIntervalMs();
        merges.removeIf(merge -> merge.untilMs() <= nowMs);
        merges.replaceAll(merge -> new Merge(merge.merged(), Math.min(merge.untilMs(), untilMs)));
    }

    /**
     * Whether a sweep must spare an object.
     *
     * @param live the partition's objects by offset, which do not include this one
     */
    boolean spares(ObjectName name, List<RemoteObject> live) {
        long nowMs = services.elapsedMs();
        return isCovered(name, live)
                && merges.stream()
                        .anyMatch(merge ->
                                nowMs < merge.untilMs() && merge.merged().covers(name));
    }

    private static boolean isCovered(ObjectName name, List<RemoteObject> live) {
        return !live.isEmpty()
                && live.get(0).baseOffset() <= name.baseOffset()
                && name.endOffset() <= live.getLast().endOffset();
    }
}
