package io.flotilla.broker.objectstore.undo;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Deletions of one cause that an operator can still undo. Times are in milliseconds since the epoch.
 *
 * @param untilMs when the store gives up the first of the records
 * @param lastUntilMs when it gives up the last
 */
public record Undoable(String topic, String cause, long untilMs, long lastUntilMs) {
    public static Undoable of(String topic, String cause, long deletedMs, long delayMs) {
        long untilMs = deletedMs + Math.min(delayMs, Long.MAX_VALUE - deletedMs);
        return new Undoable(topic, cause, untilMs, untilMs);
    }

    /** Returns one element for each topic and cause. */
    public static List<Undoable> merge(Stream<Undoable> all) {
        Map<List<String>, Undoable> merged = new LinkedHashMap<>();
        all.forEach(each -> merged.merge(List.of(each.topic, each.cause), each, Undoable::plus));
        return List.copyOf(merged.values());
    }

    private Undoable plus(Undoable other) {
        return new Undoable(topic, cause, Math.min(untilMs, other.untilMs), Math.max(lastUntilMs, other.lastUntilMs));
    }
}
