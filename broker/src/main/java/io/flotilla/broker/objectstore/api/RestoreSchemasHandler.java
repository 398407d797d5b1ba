package io.flotilla.broker.objectstore.api;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.objectstore.restore.SchemaMerge;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RestoreSchemasRequest;
import io.flotilla.wire.message.RestoreSchemasResponse;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.record.RecordReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** RestoreSchemas (32075): hands another cluster's saved schemas to the registry. */
public final class RestoreSchemasHandler implements RestoreHandler<RestoreSchemasRequest, RestoreSchemasResponse> {
    /** Twice the largest batch that the registry writes. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    private final RemoteCalls store;
    private final MetadataCache metadata;
    private final Supplier<Optional<SchemaMerge>> registry;

    /** {@code registry} starts a merge, if this broker serves the registry. */
    public RestoreSchemasHandler(RemoteCalls store, MetadataCache metadata, Supplier<Optional<SchemaMerge>> registry) {
        this.store = store;
        this.metadata = metadata;
        this.registry = registry;
    }

    @Override
    public List<Change> changes(RestoreSchemasRequest request, RestoreSchemasResponse response) {
        return request.dryRun() || (!response.served() && response.errorCode() == ErrorCode.NONE.code())
                ? List.of()
                : List.of(Change.ofTopic(
                        TopicNames.SCHEMAS, "restore from cluster " + request.clusterId(), response.errorCode()));
    }

    @Override
    public CompletableFuture<RestoreSchemasResponse> handle(RequestContext context, RestoreSchemasRequest request) {
        MetadataImage image = metadata.image();
        SchemaMerge merge = registry.get().orElse(null);
        if (merge == null) {
            List<Integer> others = image.brokers().keySet().stream()
                    .filter(broker -> image.featureSupport(broker).servesSchemas())
                    .toList();
            return completedFuture(
                    RestoreSchemasResponse.builder().servingBrokers(others).build());
        }
        return store.run(objects -> read(objects, request, merge))
                .thenCompose(problems -> merge.apply(
                                problems.isEmpty() && !request.backupId().equals(ZERO_UUID), request.dryRun())
                        .thenApply(result -> respond(result, problems)));
    }

    /** Reads as far as it can, and returns the reasons why that is not all. */
    private static List<String> read(ObjectStore objects, RestoreSchemasRequest request, SchemaMerge merge)
            throws IOException {
        try {
            UUID topicId = topicId(objects, request);
            if (topicId.equals(ZERO_UUID)) {
                return List.of();
            }
            Origin origin = new Origin(request.clusterId(), topicId, 0);
            RestorePoints points = new RestorePoints(objects);
            RestorePoint point =
                    points.find(origin, Superseded.requested(request.supersededMs(), request.beforeRecovery()));
            return points.read(point, batch -> {
                if (!batch.isControl()) {
                    try (RecordReader reader = new RecordReader(batch)) {
                        while (reader.next()) {
                            merge.add(reader.readRecord(MAX_RECORD_BYTES));
                        }
                    }
                }
            });
        } catch (CorruptObjectException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /** The saved state tells a cluster without schemas from one whose {@code _schemas} is missing from the listing. */
    private static UUID topicId(ObjectStore objects, RestoreSchemasRequest request) throws IOException {
        if (!request.topicId().equals(ZERO_UUID) || request.backupId().equals(ZERO_UUID)) {
            return request.topicId();
        }
        return new Backups(objects, request.supersededMs())
                .cluster(request.clusterId(), request.backupId()).topics().stream()
                        .filter(topic -> topic.name().equals(TopicNames.SCHEMAS))
                        .map(SavedCluster.Topic::topicId)
                        .findFirst()
                        .orElse(ZERO_UUID);
    }

    private static RestoreSchemasResponse respond(SchemaMerge.Result result, List<String> unread) {
        return RestoreSchemasResponse.builder()
                .served(true)
                .saved(result.saved())
                .added(result.added())
                .warnings(result.warnings())
                .problems(Stream.concat(
                                unread.stream().map(why -> "Schemas are missing: " + why), result.problems().stream())
                        .toList())
                .build();
    }
}
