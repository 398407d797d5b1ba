package io.flotilla.registry.log;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AppendStateLogRequest;
import io.flotilla.wire.message.AppendStateLogResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.ReadStateLogRequest;
import io.flotilla.wire.message.ReadStateLogResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The topic {@code _schemas} of this broker's cluster. */
public final class ClusterTopic implements Topic {
    private static final int MAX_BATCH_BYTES = 8 << 20;

    /** A leader that hangs has a successor by then. */
    private static final long READ_TIMEOUT_MS = 3_000;

    private final BrokerCore core;
    private final int replicationFactor;

    /** Takes the most replicas that a new topic gets; a smaller cluster has one on each broker. */
    public ClusterTopic(BrokerCore core, int replicationFactor) {
        this.core = core;
        this.replicationFactor = replicationFactor;
    }

    @Override
    public CompletableFuture<Optional<Location>> locate() {
        MetadataImage image = core.image();
        // Another broker may just have created the topic, and registered a schema.
        boolean mayBeStale = image.topic(TopicNames.SCHEMAS) == null;
        return (mayBeStale ? core.refreshImage() : CompletableFuture.<Void>completedFuture(null))
                .thenApply(fresh -> locate(core.image()));
    }

    private Optional<Location> locate(MetadataImage image) {
        TopicInfo topic = image.topic(TopicNames.SCHEMAS);
        if (topic == null) {
            return Optional.empty();
        }
        if (topic.partitions() != 1) {
            throw Code.STORE_ERROR.because("Topic " + topic.name() + " has " + topic.partitions()
                    + " partitions, but the schema registry needs exactly one. Save what it holds, and delete it.");
        }
        if (!SchemasTopic.isCompacted(topic.configs())) {
            throw Code.STORE_ERROR.because("Topic " + topic.name()
                    + " is not compacted, so retention would delete schemas. Set cleanup.policy=compact on the topic.");
        }
        int leader = core.leader(new PartitionId(topic.id(), 0))
                .orElseThrow(() -> new IllegalStateException("it has no leader"));
        MirrorTopic mirror = image.mirrors().topic(topic.id());
        boolean mirrored = mirror != null && mirror.stage() != MirrorStage.PROMOTED;
        boolean restored = !mirrored && image.restoreOf(topic.id()) != null;
        return Optional.of(new Location(topic.id(), leader, mirrored, restored, takeovers(image, mirror)));
    }

    /** Mirrored records name the source's ids even if no link has copied its schemas. */
    private static int takeovers(MetadataImage image, @Nullable MirrorTopic schemas) {
        if (schemas == null) {
            return image.mirrors().topics().isEmpty() ? 0 : 1;
        }
        return schemas.stage() == MirrorStage.PROMOTED ? schemas.generation() + 1 : 0;
    }

    @Override
    public CompletableFuture<Void> create() {
        int factor = Math.min(replicationFactor, core.image().brokers().size());
        CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                .name(TopicNames.SCHEMAS)
                .numPartitions(1)
                .replicationFactor((short) factor)
                .configs(List.of(
                        new CreateTopicsRequest.Config("cleanup.policy", "compact"),
                        new CreateTopicsRequest.Config("max.message.bytes", String.valueOf(MAX_BATCH_BYTES)),
                        new CreateTopicsRequest.Config("write.caching", "false")))
                .build();
        return core.createTopic(topic).thenAccept(error -> {
            if (error == ErrorCode.LEADER_NOT_AVAILABLE) {
                throw new IllegalStateException("the metadata leader did not answer");
            }
            if (error != ErrorCode.NONE) {
                throw Code.STORE_ERROR.because("Topic " + topic.name() + " cannot be created with " + factor
                        + " replicas: " + error + ". The broker's log has the reason.");
            }
        });
    }

    @Override
    public CompletableFuture<ReadStateLogResponse> read(Location location, long offset) {
        CompletableFuture<ReadStateLogResponse> answer = core.<ReadStateLogResponse>call(
                        location.leader(), ApiKey.READ_STATE_LOG, new ReadStateLogRequest(location.id(), offset))
                .copy();
        EventLoop.Timer timeout = core.scheduler()
                .loop(0)
                .schedule(
                        () -> answer.completeExceptionally(
                                new IllegalStateException("broker " + location.leader() + " does not answer")),
                        READ_TIMEOUT_MS);
        return answer.whenComplete((response, failure) -> timeout.cancel());
    }

    @Override
    public CompletableFuture<AppendStateLogResponse> append(Location location, long endOffset, byte[] batch) {
        return core.call(
                location.leader(),
                ApiKey.APPEND_STATE_LOG,
                new AppendStateLogRequest(location.id(), core.config().nodeId(), endOffset, batch));
    }
}
