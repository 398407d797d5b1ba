package io.flotilla.console.overview;

import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Groups.Listed;
import io.flotilla.console.groups.Verdict;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Visit;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the groups that need attention. Each step describes one slice of the groups, and explains those furthest behind so far. Thread-safe. */
final class GroupScan {
    private static final int MAX_SUSPECTS = 20;
    private static final Duration MAX_LIST_AGE = Duration.ofSeconds(15);

    /** Abandoned groups are furthest behind, and must not displace running ones. */
    private static final Comparator<Group> WORST_FIRST = Comparator.comparing(
                    (Group group) -> group.members().isEmpty())
            .thenComparingLong(group -> -Objects.requireNonNullElse(group.ageMs(), 0L));

    private List<Listed> remaining = List.of();
    private List<Listed> suspects = List.of();
    private long nextListNanos = System.nanoTime();

    /** Returns the verdicts that name a cause. Dead letters do not count, because they have a finding. */
    synchronized List<Verdict> step(Visit visit) {
        Groups groups = new Groups(visit.client());
        if (remaining.isEmpty() && System.nanoTime() - nextListNanos >= 0) {
            remaining = candidates(groups);
            nextListNanos = System.nanoTime() + MAX_LIST_AGE.toNanos();
        }
        Map<String, Listed> slice = new HashMap<>();
        Stream.concat(suspects.stream(), remaining.stream().limit(Paging.SIZE))
                .forEach(each -> slice.put(each.id(), each));
        remaining = remaining.stream().skip(Paging.SIZE).toList();
        List<Group> worst = groups.describeAvailable(List.copyOf(slice.values())).stream()
                .sorted(WORST_FIRST)
                .limit(MAX_SUSPECTS)
                .toList();
        suspects = worst.stream().map(group -> slice.get(group.id())).toList();
        return worst.stream()
                .flatMap(group -> Stream.ofNullable(Verdict.forList(visit, group)))
                .filter(verdict ->
                        verdict.explanation().causes().stream().anyMatch(cause -> cause.kind() != Kind.DEAD_LETTERS))
                .toList();
    }

    /** Returns the groups with members, and one slice of those that were used last. */
    private static List<Listed> candidates(Groups groups) {
        Map<String, Duration> idle = groups.idleTimes().byGroup();
        List<Listed> all = groups.listAvailable().items();
        return all.stream()
                .sorted(Comparator.comparing(group -> idle.getOrDefault(group.id(), Duration.ZERO)))
                .limit(Math.max(0L, all.size() - idle.size()) + Paging.SIZE)
                .toList();
    }
}
