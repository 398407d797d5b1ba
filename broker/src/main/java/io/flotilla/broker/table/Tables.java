package io.flotilla.broker.table;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.iceberg.CatalogSecrets;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTablesResponse.Table;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** This broker's {@link TableHost}. Thread-safe. */
public final class Tables implements TableHost {
    private static final int MAX_CAUSES = 8;
    private static final int MAX_PROBLEM_CHARS = 600;

    /** A table counts as delayed when it lags by this much more than two commit intervals. */
    private static final long MAX_LAG_MS = 600_000;

    /** The newest status, and when this broker got the first. */
    private record Report(TableStatus status, long firstMs) {}

    private final BrokerConfig config;
    private final Clock clock;
    private final Executor blocking;
    private final Supplier<MetadataImage> metadata;
    private final Replicas replicas;
    private final Map<UUID, Report> reports = new ConcurrentHashMap<>();

    public Tables(
            BrokerConfig config, Clock clock, Executor blocking, Supplier<MetadataImage> metadata, Replicas replicas) {
        this.config = config;
        this.clock = clock;
        this.blocking = blocking;
        this.metadata = metadata;
        this.replicas = replicas;
    }

    @Override
    public CompletableFuture<CommittedRecords> read(PartitionId partition, long offset, int maxBytes) {
        ReplicaView replica = replicas.get(partition);
        return replica == null ? notHere(partition) : CommittedRead.start(replica, blocking, offset, maxBytes);
    }

    @Override
    public CompletableFuture<Long> commonEnd(PartitionId partition, long offset, int leaderEpoch) {
        ReplicaView replica = replicas.get(partition);
        return replica == null
                ? notHere(partition)
                : replica.ask(() -> CompletableFuture.completedFuture(commonEnd(replica, offset, leaderEpoch)));
    }

    private static long commonEnd(ReplicaView replica, long offset, int leaderEpoch) {
        long end = replica.offsets().endOffsetForEpoch(leaderEpoch).endOffset();
        return end < 0 ? offset : Math.min(offset, end);
    }

    private <T> CompletableFuture<T> notHere(PartitionId partition) {
        return CompletableFuture.failedFuture(new ApiException(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "Partition " + partition.partition() + " is not on broker " + config.nodeId()));
    }

    @Override
    public void exported(PartitionId partition, String table, long nextOffset, int leaderEpoch) {
        ReplicaView replica = replicas.get(partition);
        TopicInfo topic = metadata.get().topic(partition.topicId());
        if (replica != null && topic != null) {
            replica.loop().execute(() -> {
                if (table.equals(
                        replica.config().iceberg().tableName(topic.name(), config.get(IcebergProperties.NAMESPACE)))) {
                    replica.retention().tableHold().exported(commonEnd(replica, nextOffset, leaderEpoch));
                }
            });
        }
    }

    @Override
    public void report(UUID topicId, TableStatus status) {
        reports.merge(topicId, new Report(status, clock.millis()), (old, next) -> new Report(status, old.firstMs()));
    }

    @Override
    public void clear(UUID topicId) {
        reports.remove(topicId);
    }

    /** Describes the tables of the topics whose partition 0 this broker leads. An empty name stands for all topics. */
    List<Table> describe(String name) {
        MetadataImage image = metadata.get();
        Stream<TopicInfo> topics = name.isEmpty() ? image.topics().stream() : Stream.ofNullable(image.topic(name));
        return topics.filter(topic -> IcebergTopic.of(topic.configs()).isOn() && commitsHere(topic))
                .map(this::describe)
                .toList();
    }

    private Table describe(TopicInfo topic) {
        String table =
                IcebergTopic.of(topic.configs()).tableName(topic.name(), config.get(IcebergProperties.NAMESPACE));
        Report report = reports.get(topic.id());
        if (report == null || !report.status().table().equals(table)) {
            String problem = metadata.get().featureSupport(config.nodeId()).writesTables()
                    ? ""
                    : "Broker " + config.nodeId() + " has no catalog. Set iceberg.catalog.uri, or iceberg.mode=off";
            return new Table(topic.name(), table, -1, -1, -1, -1, problem, -1, -1, "");
        }
        TableStatus status = report.status();
        return new Table(
                topic.name(),
                table,
                status.lagRecords(),
                ageMs(status.caughtUpMs()),
                status.skippedOffsets(),
                ageMs(status.lastGapMs()),
                problem(report),
                status.errorRows(),
                ageMs(status.lastErrorMs()),
                printable(Objects.requireNonNullElse(status.upkeepProblem(), "")));
    }

    private boolean commitsHere(TopicInfo topic) {
        ReplicaView first = replicas.get(new PartitionId(topic.id(), 0));
        return first != null && first.isLeading();
    }

    private String problem(Report report) {
        String reported = report.status().problem();
        if (reported != null) {
            return printable(reported);
        }
        long behindMs = ageMs(Math.max(report.firstMs(), report.status().caughtUpMs()));
        return behindMs > MAX_LAG_MS + 2 * config.get(IcebergProperties.COMMIT_INTERVAL_MS)
                ? "It has not caught up for " + behindMs / 60_000
                        + " minutes. If the lag does not shrink, raise iceberg.threads"
                : "";
    }

    private long ageMs(long timeMs) {
        return timeMs < 0 ? -1 : Math.max(0, clock.millis() - timeMs);
    }

    @Override
    public String explain(Throwable failure) {
        StringJoiner text = new StringJoiner(": ");
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            String message = Objects.requireNonNullElse(
                    cause.getMessage(), cause.getClass().getSimpleName());
            boolean onlyWraps = message.equals(String.valueOf(cause.getCause()));
            if (!onlyWraps && !text.toString().contains(message)) {
                text.add(message);
            }
        }
        return printable(text.toString());
    }

    private String printable(String problem) {
        String line = new CatalogSecrets(config.explicit()).hide(problem).replaceAll("[\\s\\p{Cc}]+", " ");
        return line.length() > MAX_PROBLEM_CHARS ? line.substring(0, MAX_PROBLEM_CHARS) + "..." : line;
    }
}
