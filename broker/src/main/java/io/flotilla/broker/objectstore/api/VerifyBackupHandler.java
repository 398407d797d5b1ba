package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.cluster.StateBackups;
import io.flotilla.broker.objectstore.generation.BackupCheck;
import io.flotilla.broker.objectstore.restore.StoreJob;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.objectstore.write.ErasureCheck;
import io.flotilla.broker.objectstore.write.Hold;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.VerifyBackupRequest;
import io.flotilla.wire.message.VerifyBackupResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** VerifyBackup (32077): reads and checks the next part of this cluster's backup. */
public final class VerifyBackupHandler implements Handler<VerifyBackupRequest, VerifyBackupResponse> {
    private final StoreJobs jobs;
    private final MetadataCache metadata;
    private final Function<MetadataImage, ConfigLayers> layers;
    private final Supplier<@Nullable TieredPartitions> partitions;
    private final Environment environment;

    public VerifyBackupHandler(
            StoreJobs jobs,
            MetadataCache metadata,
            Function<MetadataImage, ConfigLayers> layers,
            Supplier<@Nullable TieredPartitions> partitions,
            Environment environment) {
        this.partitions = partitions;
        this.jobs = jobs;
        this.metadata = metadata;
        this.layers = layers;
        this.environment = environment;
    }

    @Override
    public Access<VerifyBackupRequest, VerifyBackupResponse> access() {
        return Access.require(this::authorize);
    }

    private ErrorCode authorize(Permissions permissions, VerifyBackupRequest request) {
        if (permissions.hasOnCluster(Operation.DESCRIBE)) {
            return ErrorCode.NONE;
        }
        if (request.topicId().equals(Message.ZERO_UUID)) {
            return permissions.checkCluster(Operation.DESCRIBE)
                    ? ErrorCode.NONE
                    : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        }
        TopicInfo topic = metadata.image().topic(request.topicId());
        if (topic == null) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        return permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic.name())
                ? ErrorCode.NONE
                : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    }

    @Override
    public CompletableFuture<VerifyBackupResponse> handle(RequestContext context, VerifyBackupRequest request) {
        return jobs.answer(
                context.principal(),
                request,
                job -> request.onlyErasure() ? checkErasure(request) : verify(job, request),
                (code, message, progress) -> VerifyBackupResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    /** Runs on the metadata loop. */
    private CompletableFuture<VerifyBackupResponse> checkErasure(VerifyBackupRequest request) {
        return Optional.ofNullable(partitions.get())
                .flatMap(led -> led.checkErasure(new PartitionId(request.topicId(), request.partition())))
                .orElseThrow(() ->
                        new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This broker does not save the partition"))
                .handle((result, failure) -> failure == null
                        ? VerifyBackupResponse.builder()
                                .logStartOffset(result.logStartOffset())
                                .remnants(result.remnants().stream()
                                        .map(VerifyBackupHandler::toWire)
                                        .toList())
                                .build()
                        : VerifyBackupResponse.builder()
                                .errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code())
                                .errorMessage(Futures.cause(failure).getMessage())
                                .build());
    }

    private static VerifyBackupResponse.Remnant toWire(ErasureCheck.Remnant remnant) {
        Hold hold = remnant.hold();
        return new VerifyBackupResponse.Remnant(
                hold.reason().name(),
                hold.reason().description(),
                remnant.objects(),
                remnant.key(),
                hold.untilMs() == Hold.INDEFINITE ? -1 : hold.untilMs());
    }

    private CompletableFuture<VerifyBackupResponse> verify(StoreJob store, VerifyBackupRequest request) {
        MetadataImage image = metadata.image();
        if (request.topicId().equals(Message.ZERO_UUID)) {
            return store.run(objects -> VerifyBackupResponse.builder()
                    .problems(StateBackups.verify(objects, image, layers.apply(image)))
                    .build());
        }
        return store.run(objects -> verify(
                objects, new Origin(image.clusterId(), request.topicId(), request.partition()), request.offset()));
    }

    private VerifyBackupResponse verify(ObjectStore objects, Origin origin, long offset) throws IOException {
        Executor threads = environment.scheduler().sharedPool("flotilla-verify", BackupCheck.WINDOW);
        BackupCheck check = BackupCheck.run(objects, origin, offset, threads, environment.clock()::nanoTime);
        List<String> problems = new ArrayList<>(check.problems());
        if (origin.partition() == 0 && offset == 0) {
            problems.addAll(checkDefinition(objects, origin));
        }
        if (metadata.image().isDeleted(origin.topicId())) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_ID, "The topic was deleted");
        }
        return VerifyBackupResponse.builder()
                .nextOffset(check.nextOffset())
                .endOffset(check.endOffset())
                .bytes(check.bytes())
                .problems(problems)
                .build();
    }

    private static List<String> checkDefinition(ObjectStore objects, Origin origin) throws IOException {
        try {
            return new Backups(objects)
                            .topic(origin.clusterId(), origin.topicId())
                            .isPresent()
                    ? List.of()
                    : List.of("the topic's definition is missing under "
                            + Origin.topicPrefix(origin.clusterId(), origin.topicId()));
        } catch (CorruptObjectException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }
}
