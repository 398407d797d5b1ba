package io.flotilla.broker.table;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.iceberg.CatalogSecrets;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** This broker's {@link TableHost}. Thread-safe. */
public final class Tables implements TableHost {
    private static final int MAX_CAUSES = 8;
    private static final int MAX_PROBLEM_CHARS = 600;

    private final BrokerConfig config;
    private final Environment environment;
    private final MetadataCache metadata;
    private final Replicas replicas;
    private final Map<UUID, TableStatus> reports = new ConcurrentHashMap<>();

    public Tables(BrokerConfig config, Environment environment, MetadataCache metadata, Replicas replicas) {
        this.config = config;
        this.environment = environment;
        this.metadata = metadata;
        this.replicas = replicas;
    }

    @Override
    public CompletableFuture<CommittedRecords> read(PartitionId partition, long offset, int maxBytes) {
        Replica replica = replicas.get(partition);
        return replica == null
                ? CompletableFuture.failedFuture(new ApiException(
                        ErrorCode.NOT_LEADER_OR_FOLLOWER,
                        "Partition " + partition.partition() + " is not on broker " + config.nodeId()))
                : CommittedRead.start(replica, environment.scheduler().blocking(), offset, maxBytes);
    }

    @Override
    public void exported(PartitionId partition, String table, long nextOffset) {
        Replica replica = replicas.get(partition);
        TopicInfo topic = metadata.image().topic(partition.topicId());
        if (replica != null && topic != null) {
            replica.loop().execute(() -> {
                if (table.equals(
                        replica.config().iceberg().tableName(topic.name(), config.get(IcebergProperties.NAMESPACE)))) {
                    replica.tableHold().exported(nextOffset);
                }
            });
        }
    }

    @Override
    public void report(UUID topicId, TableStatus status) {
        reports.put(topicId, status);
    }

    @Override
    public void clear(UUID topicId) {
        reports.remove(topicId);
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
