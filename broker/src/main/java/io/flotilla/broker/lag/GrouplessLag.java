package io.flotilla.broker.lag;

import io.flotilla.broker.clients.Application;
import io.flotilla.broker.clients.FetchPositions;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lag.LagReport.PartitionLag;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.Samples.Priority;
import io.flotilla.broker.metrics.SeriesSource;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeTopicUsageResponse.ReaderLag;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * The lag of readers without a group. A reader moves between replicas, and only a coordinator sees that a client has a group, so the
 * metadata leader asks every broker and reports for the cluster. Measures on one loop; any thread may call it.
 */
public final class GrouplessLag implements SeriesSource {
    private static final long SURVEY_TIMEOUT_MS = 2_000;

    /** A command gets the previous result after this time. */
    private static final long COMMAND_TIMEOUT_MS = 1_000;

    private static final Family RECORDS = Family.gauge(
            "flotilla_reader_lag_records",
            "Records that a reader without a group has yet to fetch",
            "topic",
            "user",
            "regular");
    private static final Family SECONDS = Family.gauge(
            "flotilla_reader_lag_seconds",
            "Age of the oldest record that a reader without a group has yet to fetch",
            "topic",
            "user",
            "regular");

    private final int nodeId;
    private final FetchPositions local;
    private final ClusterView view;
    private final ControllerClient brokers;
    private final LagProbe probe;
    private final EventLoop loop;
    private final Clock clock;
    private final int maxUsers;
    private final Measurements measurements;

    private volatile List<Measured> report = List.of();

    private record Measured(TopicInfo topic, ReaderLag lag) {}

    /**
     * @param probe for this alone, on {@code loop}
     * @param maxUsers how many users the metrics may name
     */
    public GrouplessLag(
            int nodeId,
            FetchPositions local,
            ClusterView view,
            ControllerClient brokers,
            LagProbe probe,
            EventLoop loop,
            Clock clock,
            int maxUsers) {
        this.nodeId = nodeId;
        this.local = local;
        this.view = view;
        this.brokers = brokers;
        this.probe = probe;
        this.loop = loop;
        this.clock = clock;
        this.maxUsers = maxUsers;
        this.measurements = new Measurements(loop, clock, this::survey);
    }

    /** Returns a topic's readers, or none unless this broker leads the metadata. Never fails. */
    public CompletableFuture<List<ReaderLag>> of(UUID topicId) {
        return Futures.done()
                .thenComposeAsync(
                        nothing -> Futures.orElse(refresh().thenApply(done -> true), false, loop, COMMAND_TIMEOUT_MS),
                        loop)
                .thenApply(done -> report.stream()
                        .filter(measured -> measured.topic().id().equals(topicId))
                        .map(Measured::lag)
                        .toList());
    }

    @Override
    public List<Family> families() {
        return List.of(RECORDS, SECONDS);
    }

    @Override
    public CompletableFuture<Void> refresh() {
        return measurements.refresh();
    }

    private CompletableFuture<Void> survey() {
        if (view.controller() != nodeId || !view.image().features().allows(FormatGate.FETCH_POSITIONS)) {
            report = List.of();
            return Futures.done();
        }
        List<Integer> others = view.aliveBrokers(view.image()).stream()
                .map(BrokerInfo::id)
                .filter(id -> id != nodeId)
                .toList();
        // Every broker learns who uses groups, so that a coordinator's restart does not make its past members readers
        // without one.
        var request = ListReadersRequest.builder()
                .wantsFetchers(true)
                .groupClients(local.groupClients().stream()
                        .map(each -> new ListReadersRequest.GroupClient(each.user(), each.client(), each.ageMs()))
                        .toList())
                .build();
        return brokers.<ListReadersResponse>askAll(others, ApiKey.LIST_READERS, request, SURVEY_TIMEOUT_MS)
                .thenComposeAsync(
                        answers -> {
                            // The previous result stays: a silent broker may know of a group, or of a later
                            // fetch.
                            boolean complete = answers.size() == others.size()
                                    && answers.values().stream().allMatch(answer -> answer.errorCode() == 0);
                            return complete ? measure(readers(answers.values())) : Futures.done();
                        },
                        loop);
    }

    private List<GrouplessReader> readers(Collection<ListReadersResponse> answers) {
        for (ListReadersResponse answer : answers) {
            answer.groupClients()
                    .forEach(each -> local.usedGroup(new Application(each.user(), each.client()), each.ageMs()));
            answer.fetchers().forEach(local::add);
        }
        return GrouplessReader.merge(local.fetchers());
    }

    private CompletableFuture<Void> measure(List<GrouplessReader> readers) {
        LagProbe.Round round = probe.forScrape();
        return round.measurePositions(readers.stream()
                        .flatMap(reader -> reader.positions().stream())
                        .toList())
                .thenAccept(lags -> {
                    round.finish();
                    List<Measured> measured = new ArrayList<>();
                    for (GrouplessReader reader : readers) {
                        TopicInfo topic = view.image().topic(reader.topicId());
                        // A partial sum would look like progress.
                        if (topic != null && lags.keySet().containsAll(reader.positions())) {
                            measured.add(new Measured(topic, sum(reader, topic, lags)));
                        }
                    }
                    report = measured;
                });
    }

    private ReaderLag sum(GrouplessReader reader, TopicInfo topic, Map<Position, Lag> lags) {
        List<PartitionLag> partitions = reader.positions().stream()
                .map(position -> PartitionLag.of(
                        new Commit("", topic.name(), position, 0),
                        Objects.requireNonNull(lags.get(position)),
                        clock.millis()))
                .toList();
        return new ReaderLag(
                reader.name().user(),
                reader.name().client(),
                reader.regular(),
                reader.idleMs(),
                partitions.size(),
                partitions.stream().mapToLong(PartitionLag::records).sum(),
                partitions.stream().mapToLong(PartitionLag::seconds).max().orElse(0));
    }

    /** Readers that share their labels show as the one that is furthest behind. */
    @Override
    public void collect(Samples samples) {
        List<Measured> all = report;
        Set<String> named = all.stream()
                .map(measured -> measured.lag().user())
                .distinct()
                .limit(maxUsers)
                .collect(Collectors.toSet());
        record Labels(String topic, String user, boolean regular) {}
        Map<Labels, ReaderLag> worst = new LinkedHashMap<>();
        for (Measured measured : all) {
            ReaderLag lag = measured.lag();
            worst.merge(
                    new Labels(measured.topic().name(), named.contains(lag.user()) ? lag.user() : "", lag.regular()),
                    lag,
                    BinaryOperator.maxBy(
                            Comparator.comparingLong(ReaderLag::seconds).thenComparingLong(ReaderLag::records)));
        }
        worst.forEach((labels, lag) -> {
            Priority priority = labels.regular() ? Priority.ACTIVE : Priority.IDLE;
            String[] values = {labels.topic(), labels.user(), String.valueOf(labels.regular())};
            samples.add(priority, RECORDS, lag.records(), values);
            samples.add(priority, SECONDS, lag.seconds(), values);
        });
    }
}
