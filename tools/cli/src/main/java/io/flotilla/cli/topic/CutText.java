package io.flotilla.cli.topic;

import io.flotilla.cli.output.Json;
import io.flotilla.client.restore.Restore;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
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

    /**
     * Returns no lines if the topics have no cut.
     *
     * @param chosen null unless this is a restore to a time
     */
    public static List<String> lines(List<Restore.Result> topics, Restore.@Nullable ChosenCut chosen) {
        Map<String, Restore.Cut> losses = losses(topics);
        List<String> lines = new ArrayList<>();
        if (chosen != null) {
            lines.add("The restore ends at the cut of " + chosen.taken() + ", " + Amounts.duration(age(chosen))
                    + " before the given time." + (losses.isEmpty() ? "" : " That leaves out:"));
        } else {
            costliest(topics)
                    .ifPresent(cut -> lines.add("Transactions and groups' offsets are as of the cut of "
                            + Instant.ofEpochMilli(cut.takenMs())
                            + (losses.isEmpty()
                                    ? ""
                                    : ", " + Amounts.duration(cut.age()) + " before the last save. That gives up:")));
        }
        losses.forEach((topic, cut) -> lines.add(
                "  " + (cut.estimated() ? "about " : "") + Amounts.count(cut.givenUp(), "record") + " of " + topic));
        return lines;
    }

    /** The end of a preview. It names the cut, because an age such as 10m soon means another one. */
    public static String howToRestore(Restore.ChosenCut chosen) {
        return "Nothing was changed. To restore this cut, give --until-time " + chosen.taken() + " --yes";
    }

    /** Returns null if the topics have no cut. */
    public static @Nullable Map<String, @Nullable Object> json(
            List<Restore.Result> topics, Restore.@Nullable ChosenCut chosen) {
        return chosen != null
                ? json(topics, chosen.taken(), age(chosen))
                : costliest(topics)
                        .map(cut -> json(topics, Instant.ofEpochMilli(cut.takenMs()), cut.age()))
                        .orElse(null);
    }

    private static Map<String, @Nullable Object> json(List<Restore.Result> topics, Instant taken, Duration age) {
        Map<String, Restore.Cut> losses = losses(topics);
        Map<String, Long> records = new TreeMap<>();
        losses.forEach((topic, cut) -> records.put(topic, cut.givenUp()));
        return Json.object(
                "time", taken.toString(),
                "ageMs", age.toMillis(),
                "givenUp", records,
                "estimated", losses.values().stream().anyMatch(Restore.Cut::estimated));
    }

    private static Duration age(Restore.ChosenCut chosen) {
        return Duration.between(chosen.taken(), chosen.until());
    }

    private static Optional<Restore.Cut> costliest(List<Restore.Result> topics) {
        return topics.stream()
                .map(Restore.Result::cut)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(Restore.Cut::age).thenComparingLong(Restore.Cut::givenUp));
    }

    private static Map<String, Restore.Cut> losses(List<Restore.Result> topics) {
        Map<String, Restore.Cut> losses = new TreeMap<>();
        for (Restore.Result result : topics) {
            Restore.Cut cut = result.cut();
            if (cut != null && cut.givenUp() > 0) {
                losses.put(result.topic().name(), cut);
            }
        }
        return losses;
    }
}
