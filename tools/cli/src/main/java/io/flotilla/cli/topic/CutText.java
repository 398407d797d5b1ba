package io.flotilla.cli.topic;

import io.flotilla.cli.output.Json;
import io.flotilla.client.restore.Restore;
import io.flotilla.wire.text.Amounts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Shows the cut at which a restore ends, and what it gives up. */
@NullMarked
public final class CutText {
    private CutText() {}

    /** Returns no lines if the topics have no cut. */
    public static List<String> lines(List<Restore.Result> topics) {
        List<String> lines = new ArrayList<>();
        costliest(topics).ifPresent(cut -> {
            String start =
                    "Transactions and groups' offsets are as of the cut of " + Instant.ofEpochMilli(cut.takenMs());
            lines.add(
                    cut.givenUp() == 0
                            ? start
                            : start + ", " + Amounts.duration(cut.age()) + " before the last save. That gives up:");
            givenUp(topics)
                    .forEach((topic, offsets) -> lines.add("  " + Amounts.count(offsets, "offset") + " of " + topic));
        });
        return lines;
    }

    /** Returns null if the topics have no cut. */
    public static @Nullable Map<String, @Nullable Object> json(List<Restore.Result> topics) {
        return costliest(topics)
                .map(cut -> Json.object(
                        "time", Instant.ofEpochMilli(cut.takenMs()).toString(),
                        "ageMs", cut.age().toMillis(),
                        "givenUp", givenUp(topics)))
                .orElse(null);
    }

    private static Optional<Restore.Cut> costliest(List<Restore.Result> topics) {
        return topics.stream()
                .map(Restore.Result::cut)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(Restore.Cut::age).thenComparingLong(Restore.Cut::givenUp));
    }

    private static Map<String, Long> givenUp(List<Restore.Result> topics) {
        Map<String, Long> offsets = new TreeMap<>();
        for (Restore.Result result : topics) {
            Restore.Cut cut = result.cut();
            if (cut != null && cut.givenUp() > 0) {
                offsets.put(result.topic().name(), cut.givenUp());
            }
        }
        return offsets;
    }
}
