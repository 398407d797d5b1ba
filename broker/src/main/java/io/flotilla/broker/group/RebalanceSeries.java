package io.flotilla.broker.group;

import io.flotilla.broker.group.history.RebalanceLog;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.Samples.Priority;
import io.flotilla.broker.metrics.SeriesSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Counts the rebalances of the groups that this broker coordinates. Thread-safe. */
@NullMarked
final class RebalanceSeries implements SeriesSource {
    private static final Family ALL =
            Family.counter("flotilla_group_rebalances", "Rebalances of a group", "group", "type");
    private static final Family REPEATED = Family.counter(
            "flotilla_group_repeated_rebalances",
            "Times that a member left within 30 minutes of joining and was replaced, or changed its subscription",
            "group",
            "type");

    /** By partition. The log of a partition that this broker no longer leads is empty. */
    private final Map<Integer, RebalanceLog> logs = new ConcurrentHashMap<>();

    void follow(int partition, RebalanceLog log) {
        logs.put(partition, log);
    }

    @Override
    public List<Family> families() {
        return List.of(ALL, REPEATED);
    }

    @Override
    public void collect(Samples samples) {
        logs.values().stream().flatMap(log -> log.counts().stream()).forEach(count -> {
            // A throwaway group leaves once, and must not displace other series.
            Priority priority = count.repeated() > 1 ? Priority.ACTIVE : Priority.IDLE;
            samples.add(priority, ALL, count.all(), count.groupId(), count.type());
            samples.add(priority, REPEATED, count.repeated(), count.groupId(), count.type());
        });
    }
}
