package io.flotilla.broker.lag;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.group.GroupActivity;
import io.flotilla.broker.lag.CommitReader.Scope;
import io.flotilla.broker.lag.LagReport.PartitionLag;
import io.flotilla.broker.lag.LagReport.TopicLag;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.Samples.Priority;
import io.flotilla.broker.metrics.SeriesSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The lag of the groups that this broker coordinates. Measures on one loop; any thread may read the last result. */
public final class GroupLag implements SeriesSource {
    /** A lag has two series, so groups without members get a tenth of a scrape ahead of the topics. */
    private static final int SERIES_PER_RECENT_LAG = 20;

    private static final Family RECORDS =
            Family.gauge("flotilla_group_lag_records", "Records that the group has yet to read", "group", "topic");
    private static final Family SECONDS = Family.gauge(
            "flotilla_group_lag_seconds", "Age of the oldest record that the group has yet to read", "group", "topic");
    private static final Family SHARE_RECORDS = Family.gauge(
            "flotilla_share_group_records", "A share group's unfinished records", "group", "topic", "state");
    private static final Family PARTITION_RECORDS = Family.gauge(
            "flotilla_group_partition_lag_records",
            "Records that the group has yet to read in the partition",
            "group",
            "topic",
            "partition");

    private final CommitReader reader;
    private final LagProbe probe;
    private final Measurements measurements;
    private final Clock clock;
    private final int maxPartitions;

    private volatile LagReport report = LagReport.NONE;

    /**
     * Starts nothing; {@code loop} must be the probe's.
     *
     * @param maxPartitions how many series of single partitions a scrape may have; 0 turns them off
     */
    public GroupLag(
            CommitReader reader, LagProbe probe, EventLoop loop, Clock clock, Metrics metrics, int maxPartitions) {
        this.maxPartitions = maxPartitions;
        this.reader = reader;
        this.probe = probe;
        this.clock = clock;
        this.measurements = new Measurements(loop, clock, () -> reader.list().thenComposeAsync(this::measure, loop));
        metrics.gauge("flotilla_group_lag_unknown_offsets", "Committed offsets whose lag could not be measured")
                .follow(() -> report.unknown());
        metrics.gauge("flotilla_group_lag_timestamp_seconds", "When the reported lag was measured, in Unix time")
                .follow(() -> report.measuredMs() / 1_000);
    }

    @Override
    public List<Family> families() {
        return List.of(RECORDS, SECONDS, SHARE_RECORDS, PARTITION_RECORDS);
    }

    @Override
    public CompletableFuture<?> refresh() {
        return measurements.refresh();
    }

    private CompletableFuture<Void> measure(List<GroupActivity> groups) {
        Set<String> inUse = groups.stream()
                .filter(GroupActivity::isInUse)
                .map(GroupActivity::groupId)
                .collect(Collectors.toSet());
        LagReport.Builder sums = new LagReport.Builder(inUse, maxPartitions);
        LagProbe.Round round = probe.forScrape();
        return reader.read(
                        groups.stream().map(GroupActivity::groupId).toList(),
                        Scope.COMMITTED_TOPICS,
                        commits -> round.measure(commits).thenAccept(lags -> sums.add(commits, lags, clock.millis())))
                .thenRun(() -> {
                    round.finish();
                    report = sums.build(clock.millis());
                });
    }

    @Override
    public void collect(Samples samples) {
        // Consumers that assign their own partitions, and those that just died, leave a group without members too.
        int recent = samples.limit() / SERIES_PER_RECENT_LAG;
        for (TopicLag lag : report.topics()) {
            Priority priority = lag.inUse() || recent-- > 0 ? Priority.ACTIVE : Priority.IDLE;
            samples.add(priority, RECORDS, lag.records(), lag.group(), lag.topic());
            samples.add(priority, SECONDS, lag.seconds(), lag.group(), lag.topic());
            if (maxPartitions > 0) {
                addPartitions(samples, lag);
            }
        }
        // These come last, so that a full scrape drops them before any lag.
        for (TopicLag lag : report.topics()) {
            Priority priority = lag.inUse() ? Priority.ACTIVE : Priority.IDLE;
            lag.states()
                    .forEach(state -> samples.add(
                            priority, SHARE_RECORDS, state.getValue(), lag.group(), lag.topic(), state.getKey()));
        }
    }

    private static void addPartitions(Samples samples, TopicLag lag) {
        samples.drop(lag.measured() - lag.partitions().size());
        for (PartitionLag partition : lag.partitions()) {
            samples.add(
                    Priority.PARTITION_LAG,
                    PARTITION_RECORDS,
                    partition.records(),
                    lag.group(),
                    lag.topic(),
                    String.valueOf(partition.partition()));
        }
    }
}
