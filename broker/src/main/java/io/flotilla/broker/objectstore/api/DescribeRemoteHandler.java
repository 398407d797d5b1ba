package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeRemoteResponse;
import io.flotilla.wire.message.DescribeRemoteResponse.Partition;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** DescribeRemote (32073): whether this broker reaches the object store, and how much its partitions have there. */
public final class DescribeRemoteHandler implements Handler<DescribeRemoteRequest, DescribeRemoteResponse> {
    private final Supplier<@Nullable String> storeProblem;
    private final MetadataCache metadata;
    private final Replicas replicas;

    /** @param storeProblem why this broker cannot use the object store, or null */
    public DescribeRemoteHandler(Supplier<@Nullable String> storeProblem, MetadataCache metadata, Replicas replicas) {
        this.storeProblem = storeProblem;
        this.metadata = metadata;
        this.replicas = replicas;
    }

    @Override
    public Access<DescribeRemoteRequest, DescribeRemoteResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<DescribeRemoteResponse> handle(RequestContext context, DescribeRemoteRequest request) {
        VisibleTopics visible = new VisibleTopics(context.permissions(), metadata.image());
        Set<UUID> topics = request.topicIds().stream().filter(visible::contains).collect(Collectors.toSet());
        List<? extends ReplicaView> tiered = replicas.all().stream()
                .filter(replica -> topics.contains(replica.id().topicId()) && replica.isServing() && replica.isTiered())
                .toList();
        return Futures.gather(
                        tiered,
                        replica -> CompletableFuture.supplyAsync(
                                () -> describe(replica), replica.clientLoop(DescribeRemoteHandler.class)))
                .thenApply(partitions -> DescribeRemoteResponse.builder()
                        .problem(visible.all() ? storeProblem.get() : null)
                        .partitions(partitions)
                        .build());
    }

    private static Partition describe(ReplicaView replica) {
        long uploaded = replica.stored().manifest().endOffset();
        long localOnlyBytes = replica.stored().tiering().pieces().stream()
                .filter(piece -> piece.nextOffset() > uploaded)
                .mapToLong(piece -> piece.sizeInBytes())
                .sum();
        return new Partition(
                replica.id().topicId(),
                replica.id().partition(),
                replica.stored().manifest().sizeInBytes(),
                localOnlyBytes);
    }
}
