package io.flotilla.broker.lag;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.SeriesSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Counts the groups that this broker coordinates, by type and state. While a coordinator loads, the last counts stay. Thread-safe. */
public final class GroupCounts implements SeriesSource {
    private static final Family GROUPS =
            Family.gauge("flotilla_groups", "Groups that this broker coordinates", "type", "state");

    private final GroupCoordinators groups;
    private volatile Map<String, Map<String, Long>> counts = new TreeMap<>();

    public GroupCounts(GroupCoordinators groups) {
        this.groups = groups;
    }

    @Override
    public List<Family> families() {
        return List.of(GROUPS);
    }

    @Override
    public CompletableFuture<?> refresh() {
        return groups.readAll(GroupMachine::list).thenAccept(this::count).exceptionally(loading -> null);
    }

    private void count(List<List<ListedGroup>> lists) {
        counts = lists.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(
                        ListedGroup::type, Collectors.groupingBy(ListedGroup::state, Collectors.counting())));
    }

    @Override
    public void collect(Samples samples) {
        counts.forEach((type, states) -> states.forEach((state, count) -> samples.add(GROUPS, count, type, state)));
    }
}
