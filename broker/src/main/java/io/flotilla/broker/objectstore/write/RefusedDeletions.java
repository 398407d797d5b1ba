package io.flotilla.broker.objectstore.write;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Remembers the last refusal to delete objects with records, for a report to operators. Times are monotonic. Thread-safe. */
public final class RefusedDeletions {
    private record Refusal(String reason, long untilMs) {}

    private volatile @Nullable Refusal last;

    /** Notes a refusal that counts until a time, by which a sweep has tried again. */
    void add(String reason, long untilMs) {
        last = new Refusal(reason, untilMs);
    }

    /** Empty if the store has refused nothing lately. */
    public Optional<String> describe(long nowMs) {
        return Optional.ofNullable(last)
                .filter(refusal -> nowMs < refusal.untilMs())
                .map(refusal ->
                        "backups continue, but the store refuses to delete objects with records. " + refusal.reason());
    }
}
