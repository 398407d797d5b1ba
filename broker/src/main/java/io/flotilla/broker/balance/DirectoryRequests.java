package io.flotilla.broker.balance;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.flotilla.broker.balance.plan.Plan.Placement;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.AlterReplicaLogDirsRequest;
import io.flotilla.wire.message.AlterReplicaLogDirsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Tells brokers which log directories the planner has chosen. A broker moves a replica that it has, and remembers the directory for
 * one that it is about to get. Every release understands the request. Thread-safe.
 */
@NullMarked
public final class DirectoryRequests {
    private static final long TIMEOUT_MS = 3_000;

    /** Asks brokers as {@code ControllerClient.askAll} does. */
    public interface Ask {
        CompletableFuture<SortedMap<Integer, AlterReplicaLogDirsResponse>> all(
                Collection<Integer> brokers, ApiKey api, AlterReplicaLogDirsRequest request, long timeoutMs);
    }

    private final Ask ask;

    public DirectoryRequests(Ask ask) {
        this.ask = ask;
    }

    /** Completes on any thread, with the partitions for which a broker did not answer. */
    CompletableFuture<Set<PartitionId>> send(List<Placement> placements, MetadataImage image) {
        Set<PartitionId> unanswered = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        placements.stream()
                .collect(groupingBy(Placement::brokerId, TreeMap::new, toList()))
                .forEach((broker, own) -> calls.add(ask.all(
                                List.of(broker), ApiKey.ALTER_REPLICA_LOG_DIRS, request(own, image), TIMEOUT_MS)
                        .thenAccept(answers -> {
                            if (answers.isEmpty()) {
                                own.forEach(placement -> unanswered.add(placement.id()));
                            }
                        })));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).thenApply(done -> unanswered);
    }

    private static AlterReplicaLogDirsRequest request(List<Placement> placements, MetadataImage image) {
        List<AlterReplicaLogDirsRequest.LogDir> directories = new ArrayList<>();
        placements.stream()
                .collect(groupingBy(Placement::path, TreeMap::new, mapping(Placement::id, toList())))
                .forEach((path, ids) ->
                        directories.add(new AlterReplicaLogDirsRequest.LogDir(path, topics(ids, image))));
        return new AlterReplicaLogDirsRequest(directories);
    }

    private static List<AlterReplicaLogDirsRequest.Topic> topics(List<PartitionId> ids, MetadataImage image) {
        List<AlterReplicaLogDirsRequest.Topic> topics = new ArrayList<>();
        ids.stream()
                .collect(groupingBy(PartitionId::topicId, TreeMap::new, mapping(PartitionId::partition, toList())))
                .forEach((id, partitions) -> {
                    TopicInfo topic = image.topic(id);
                    if (topic != null) {
                        topics.add(new AlterReplicaLogDirsRequest.Topic(topic.name(), partitions));
                    }
                });
        return topics;
    }
}
