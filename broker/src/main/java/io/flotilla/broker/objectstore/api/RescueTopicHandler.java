package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.broker.objectstore.restore.RecentOffsets;
import io.flotilla.broker.objectstore.restore.RestoreRights;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.objectstore.restore.TopicRescue;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * RescueTopic (32130): restores a topic's saved records, and on request its deleted ones, under a new name.
 *
 * @param authorizer null while authorization is off
 */
public record RescueTopicHandler(
        StoreJobs jobs,
        RecentOffsets recent,
        MetadataLeader controller,
        MetadataCache metadata,
        Function<MetadataImage, ConfigLayers> layers,
        @Nullable Authorizer authorizer,
        Environment environment)
        implements Handler<RescueTopicRequest, RescueTopicResponse> {
    @Override
    public Access<RescueTopicRequest, RescueTopicResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public List<Change> changes(RescueTopicRequest request, RescueTopicResponse response) {
        String what = "restore from topic " + request.name() + (request.withDeleted() ? " with deleted records" : "")
                + (request.cutMs() == 0 ? "" : " at " + Instant.ofEpochMilli(request.cutMs()));
        return request.dryRun() || !response.progress().isEmpty() || RestoreRights.isDenial(response.errorCode())
                ? List.of()
                : List.of(Change.ofTopic(request.newName(), what, response.errorCode()));
    }

    @Override
    public CompletableFuture<RescueTopicResponse> handle(RequestContext context, RescueTopicRequest request) {
        MetadataImage image = metadata.image();
        RestoreRights rights = new RestoreRights(context.permissions());
        if (image.topic(request.topicId()) == null) {
            rights.requireDeletedHere(image, request.clusterId(), request.topicId());
        } else {
            rights.requireAdministratorUnless(request.clusterId().equals(image.clusterId()));
        }
        rights.requireSource(request.name());
        rights.requireTarget(request.newName());
        checkReaders(context.permissions(), request.name(), request.newName());
        if (TopicNames.isInternal(request.newName()) || request.newName().equals(TopicNames.SCHEMAS)) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "The name '" + request.newName() + "' is reserved; choose another");
        }
        long nowMs = environment.clock().millis();
        return jobs.answer(
                context.principal(),
                request,
                job -> new TopicRescue(job, controller, image, layers.apply(image), nowMs, rights, request)
                        .run(Identifiers.random(environment.random().newGenerator()), recent),
                (code, message, progress) -> RescueTopicResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    /** The new name must open the records to nobody who may not read the source, an administrator included. */
    private void checkReaders(Permissions permissions, String source, String target) {
        if (!permissions.check(Operation.READ, ResourceType.TOPIC, source)) {
            throw RestoreRights.denial(Operation.READ, source);
        }
        String reader = authorizer == null ? null : authorizer.furtherReader(source, target);
        if (reader != null) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION,
                    "The ACLs would let %s read '%s', but not '%s'. Change them, or choose another name"
                            .formatted(
                                    permissions.hasOnCluster(Operation.DESCRIBE) ? reader : "others", target, source));
        }
    }
}
