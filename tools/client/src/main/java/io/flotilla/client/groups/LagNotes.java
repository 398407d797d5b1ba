package io.flotilla.client.groups;

import io.flotilla.client.groups.Group.Progress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The sentences of {@link Group#lagNotes}. */
@NullMarked
final class LagNotes {
    private static final int MAX_NAMES = 5;

    private LagNotes() {}

    static List<String> of(Group group) {
        return Stream.of(
                        note(group, each -> each.end() == null, "The lag of %s is unknown: no leader answered."),
                        note(
                                group,
                                each -> each.end() != null && each.offset() == null && each.lag() == null,
                                "The lag of %s is unknown: the group has no offset there, and may have started at the end."),
                        note(
                                group,
                                each -> each.offset() == null && isBehind(each),
                                "The group has no offset in %s, so the lag counts only the records since it began to read."),
                        note(
                                group,
                                each -> each.offset() != null && each.end() != null && each.offset() > each.end(),
                                "The group's offset in %s lies beyond the end, so it may skip records. Seek the group to correct it."),
                        note(
                                group,
                                each -> each.stable() == null && isBehind(each),
                                "The lag of %s may include transaction markers: a broker is busy or runs an older release."))
                .flatMap(Optional::stream)
                .toList();
    }

    private static boolean isBehind(Progress progress) {
        return progress.lag() != null && progress.lag() > 0;
    }

    /** Puts the names of the partitions that a sentence applies to into it. Empty if there are none. */
    static Optional<String> note(Group group, Predicate<Progress> applies, String sentence) {
        List<String> names = group.partitions().stream()
                .filter(applies)
                .map(progress -> progress.partition().toString())
                .toList();
        int shown = Math.min(names.size(), MAX_NAMES);
        String more = shown < names.size() ? " and " + (names.size() - shown) + " more" : "";
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(sentence.formatted(String.join(", ", names.subList(0, shown)) + more));
    }
}
