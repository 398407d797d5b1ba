package io.flotilla.broker.api.admin;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.logdir.ReplicaMoves;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterReplicaLogDirsRequest;
import io.flotilla.wire.message.AlterReplicaLogDirsResponse;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * AlterReplicaLogDirs (KIP-113): this broker's replicas are to move to other of its log directories. Answered once the moves are
 * planned; DescribeLogDirs tells how far they are. A partition that has no replica here yet gets REPLICA_NOT_AVAILABLE, and goes to
 * the directory when it comes.
 */
public final class AlterReplicaLogDirsHandler
        implements Handler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse> {
    private final MetadataCache metadata;
    private final LogDirectories directories;
    private final ReplicaMoves moves;

    public AlterReplicaLogDirsHandler(MetadataCache metadata, LogDirectories directories, ReplicaMoves moves) {
        this.metadata = metadata;
        this.directories = directories;
        this.moves = moves;
    }

    private record Asked(String topic, int partition, String path) {}

    private record Answer(Asked asked, ErrorCode error) {}

    @Override
    public CompletableFuture<AlterReplicaLogDirsResponse> handle(
            RequestContext context, AlterReplicaLogDirsRequest request) {
        return Futures.gather(asked(request), this::move).thenApply(AlterReplicaLogDirsHandler::response);
    }

    @Override
    public Access<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(AlterReplicaLogDirsRequest request, AlterReplicaLogDirsResponse response) {
        Map<String, String> targets = new TreeMap<>();
        request.dirs()
                .forEach(dir -> dir.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(partition -> targets.put(topic.name() + "-" + partition, dir.path()))));
        return response.results().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> Change.ofTopic(
                                topic.topicName(),
                                "partition " + partition.partitionIndex() + " to "
                                        + targets.get(topic.topicName() + "-" + partition.partitionIndex()),
                                partition.errorCode())))
                .toList();
    }

    @Override
    public AlterReplicaLogDirsResponse error(
            RequestContext context, AlterReplicaLogDirsRequest request, ErrorCode error, String message) {
        return response(
                asked(request).stream().map(asked -> new Answer(asked, error)).toList());
    }

    /** A partition that is named twice goes to the last of its directories. */
    private static List<Asked> asked(AlterReplicaLogDirsRequest request) {
        Map<Map.Entry<String, Integer>, Asked> all = new LinkedHashMap<>();
        request.dirs()
                .forEach(dir -> dir.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(partition -> all.put(
                                        Map.entry(topic.name(), partition),
                                        new Asked(topic.name(), partition, dir.path())))));
        return List.copyOf(all.values());
    }

    private CompletableFuture<Answer> move(Asked asked) {
        LogDirectory directory = null;
        ErrorCode refusal = ErrorCode.LOG_DIR_NOT_FOUND;
        try {
            Path path = Path.of(asked.path());
            directory = path.isAbsolute() ? directories.at(path) : null;
            refusal = directories.isUnusable(path) ? ErrorCode.KAFKA_STORAGE_ERROR : refusal;
        } catch (InvalidPathException e) {
            // No directory has such a name.
        }
        TopicInfo topic = metadata.image().topic(asked.topic());
        if (directory == null || topic == null || !topic.hasPartition(asked.partition())) {
            return CompletableFuture.completedFuture(
                    new Answer(asked, directory == null ? refusal : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        }
        return moves.ask(new PartitionId(topic.id(), asked.partition()), directory)
                .thenApply(error -> new Answer(asked, error));
    }

    private static AlterReplicaLogDirsResponse response(List<Answer> answers) {
        Map<String, List<AlterReplicaLogDirsResponse.Partition>> byTopic = new LinkedHashMap<>();
        for (Answer answer : answers) {
            byTopic.computeIfAbsent(answer.asked().topic(), name -> new ArrayList<>())
                    .add(new AlterReplicaLogDirsResponse.Partition(
                            answer.asked().partition(), answer.error().code()));
        }
        return AlterReplicaLogDirsResponse.builder()
                .results(byTopic.entrySet().stream()
                        .map(entry -> new AlterReplicaLogDirsResponse.Topic(entry.getKey(), entry.getValue()))
                        .toList())
                .build();
    }
}
