package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects what one round found that can give an application a wrong result, and decides which promotions that stops. */
final class Hazards {
    private static final int MAX_PER_KIND = 100;

    /** In the order of importance. */
    enum Kind {
        SPLIT_GROUP,
        OPEN_SOURCE,
        LATE_RECORDS,
        LATE_COMMITS,
        MISSING_SCHEMAS,
        WAITING_TOPIC,
        MISSING_DENIAL,
        MISSING_GROUPS,
        MISSING_TOPICS,
        MISSING_STATE,
        MISSING_SETTINGS,
        REPEATED_JOBS,
        EXTRA_ACL
    }

    private final SortedMap<Kind, List<Hazard>> found = new TreeMap<>();
    private final List<String> blockingGroups = new ArrayList<>();

    void add(Kind kind, String name, String message) {
        add(kind, name, message, List.of());
    }

    /** @param topics the mirrors whose promotion the hazard fails */
    void add(Kind kind, String name, String message, List<String> topics) {
        found.computeIfAbsent(kind, first -> new ArrayList<>())
                .add(new Hazard(kind.name().toLowerCase(Locale.ROOT), name, message, topics));
    }

    /** Adds a group that has worked on both clusters, with the link's mirrors that it needs, by name. */
    void addSplitGroup(String group, SortedMap<String, MirrorTopic> needed) {
        SortedMap<String, MirrorTopic> guarded = new TreeMap<>(needed);
        guarded.values().removeIf(MirrorTopic::allowsSplitGroups);
        if (guarded.values().stream().anyMatch(mirror -> mirror.stage() == MirrorStage.DRAINING)) {
            blockingGroups.add(group);
        }
        String advice =
                needed.values().stream().allMatch(mirror -> mirror.stage().copies())
                        ? "stop it on both, and delete the group here, so that the link copies its offsets again"
                        : "stop it at the source, and check its results";
        add(
                Kind.SPLIT_GROUP,
                group,
                "group " + group
                        + " has worked on both clusters, so it repeats here what it has processed at the source, or skips records where it has no position; "
                        + advice,
                List.copyOf(guarded.keySet()));
    }

    /** Keeps an earlier round's findings about groups that this round could not read, because a failover may need them next. */
    void keepGroups(List<Hazard> earlier, Predicate<String> unread) {
        for (Kind kind : List.of(Kind.SPLIT_GROUP, Kind.MISSING_GROUPS)) {
            Set<String> known = found.getOrDefault(kind, List.of()).stream()
                    .map(Hazard::name)
                    .collect(Collectors.toSet());
            earlier.stream()
                    .filter(hazard -> hazard.kind().equalsIgnoreCase(kind.name()))
                    .filter(hazard -> unread.test(hazard.name()) && !known.contains(hazard.name()))
                    .forEach(hazard -> add(kind, hazard.name(), hazard.message(), hazard.topics()));
        }
    }

    /** Returns why a drained mirror must stay closed; null if it may open. A split group may write to any topic of its promotion. */
    @Nullable
    String obstacle(MirrorTopic mirror) {
        return blockingGroups.isEmpty() || mirror.allowsSplitGroups()
                ? null
                : "group " + blockingGroups.get(0)
                        + " has worked on both clusters; correct that, or promote with --allow-split-groups";
    }

    List<Hazard> toList() {
        return found.values().stream()
                .flatMap(ofKind -> ofKind.stream().limit(MAX_PER_KIND))
                .toList();
    }
}
