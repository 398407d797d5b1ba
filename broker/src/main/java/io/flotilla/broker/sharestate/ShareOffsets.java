package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.internaltopic.CoordinatorClient;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.ShareOffsetsResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists, resets and deletes a share group's state for an administrator. The caller checks that the group has no members. Thread-safe;
 * futures fail as those of {@link CoordinatorClient} do.
 */
public final class ShareOffsets {
    /** The states of one request. A busy partition's two states take up to 800 KB. */
    private static final int MAX_COPY_BYTES = 1 << 20;

    private final CoordinatorClient coordinator;
    private final QueueStarts starts;
    private final MetadataCache metadata;
    private final Supplier<CompletableFuture<Void>> refreshed;

    /**
     * A group's progress in a partition.
     *
     * @param startOffset -1 if none is chosen yet
     * @param finishedCount the finished offsets above the start offset
     * @param state null unless the caller asked for it
     */
    public record Position(
            long startOffset,
            int leaderEpoch,
            long finishedCount,
            @Nullable ShareState state) {
        /** Returns how many offsets below the partition's end await delivery or acknowledgement (KIP-1226). */
        public long lag(long endOffset) {
            return Math.max(0, endOffset - startOffset - finishedCount);
        }
    }

    /** Creates the client; {@code refreshed} completes once the metadata has all that was committed when it was called. */
    public ShareOffsets(
            CoordinatorClient coordinator, QueueStarts starts, Supplier<CompletableFuture<Void>> refreshed) {
        this.coordinator = coordinator;
        this.starts = starts;
        this.metadata = starts.metadata();
        this.refreshed = refreshed;
    }

    /** Returns the group's position in each partition for which it has state or a known start. */
    public CompletableFuture<Map<PartitionId, Position>> list(String groupId) {
        return list(groupId, false);
    }

    /** Like the shorter form; {@code withStates} adds each partition's whole state. */
    public CompletableFuture<Map<PartitionId, Position>> list(String groupId, boolean withStates) {
        return callIfTopicExists(request(groupId).withStates(withStates).build())
                .thenCombine(starts.all(groupId), (response, known) -> {
                    Map<PartitionId, Position> positions = new LinkedHashMap<>();
                    for (ShareOffsetsResponse.Position one : response.positions()) {
                        positions.put(
                                new PartitionId(one.topicId(), one.partition()),
                                new Position(
                                        one.startOffset(),
                                        one.leaderEpoch(),
                                        one.finishedCount(),
                                        one.state() == null ? null : ShareState.decode(one.state())));
                    }
                    known.forEach((partition, start) -> positions.merge(
                            partition,
                            new Position(start.startOffset(), -1, 0, withStates ? start : null),
                            (stored, unfetched) -> stored.startOffset() < 0 ? unfetched : stored));
                    return positions;
                });
    }

    /** Sets start offsets and forgets all acknowledgements and delivery counts in those partitions. */
    public CompletableFuture<?> reset(String groupId, Map<PartitionId, Long> startOffsets) {
        List<ShareOffsetsRequest.Reset> resets = new ArrayList<>();
        startOffsets.forEach((partition, offset) ->
                resets.add(new ShareOffsetsRequest.Reset(partition.topicId(), partition.partition(), offset)));
        return resets.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : call(request(groupId).resets(resets).build());
    }

    /** Stores the progress at a mirror link's source, in at least one partition. */
    public CompletableFuture<ShareOffsetsResponse> copy(
            String groupId, long round, List<ShareOffsetsRequest.Copy> copies) {
        int count = 0;
        for (long bytes = 0; count < copies.size() && bytes < MAX_COPY_BYTES; count++) {
            bytes += length(copies.get(count).safe()) + length(copies.get(count).newest());
        }
        List<ShareOffsetsRequest.Copy> rest = copies.subList(count, copies.size());
        return call(request(groupId)
                        .copyRound(round)
                        .copies(copies.subList(0, count))
                        .build())
                .thenCompose(response ->
                        rest.isEmpty() ? CompletableFuture.completedFuture(response) : copy(groupId, round, rest));
    }

    private static int length(byte @Nullable [] state) {
        return state == null ? 0 : state.length;
    }

    /** Deletes the group's state in these topics. */
    public CompletableFuture<?> deleteTopics(String groupId, List<UUID> topicIds) {
        return callIfTopicExists(request(groupId).deletedTopics(topicIds).build());
    }

    /** Deletes all of the group's state. */
    public CompletableFuture<?> deleteGroup(String groupId) {
        return callIfTopicExists(request(groupId).deleteAll(true).build());
    }

    private static ShareOffsetsRequest.Builder request(String groupId) {
        return ShareOffsetsRequest.builder().groupId(groupId);
    }

    /** Without the topic there is no state, and no reason to create the topic. */
    private CompletableFuture<ShareOffsetsResponse> callIfTopicExists(ShareOffsetsRequest request) {
        if (topicExists()) {
            return call(request);
        }
        return refreshed
                .get()
                .exceptionally(failure -> {
                    throw new CoordinatorException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE, "the cluster metadata has no leader at the moment");
                })
                .thenCompose(nothing -> topicExists()
                        ? call(request)
                        : CompletableFuture.completedFuture(
                                ShareOffsetsResponse.builder().build()));
    }

    private boolean topicExists() {
        return metadata.image().topic(ShareCoordinators.TOPIC) != null;
    }

    private CompletableFuture<ShareOffsetsResponse> call(ShareOffsetsRequest request) {
        return coordinator.call(request.groupId(), ApiKey.SHARE_OFFSETS, request, ShareOffsetsResponse::errorCode);
    }
}
