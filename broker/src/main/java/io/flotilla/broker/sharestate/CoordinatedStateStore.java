package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.internaltopic.CoordinatorClient;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ReadShareStateResponse;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import io.flotilla.wire.message.WriteShareStateRequest;
import io.flotilla.wire.message.WriteShareStateResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The store whose state lives with the share coordinators, on whichever broker they are. */
public final class CoordinatedStateStore implements ShareStateStore {
    private final CoordinatorClient shareCoordinator;
    private final CoordinatorClient groupCoordinator;
    private final QueueStarts starts;
    private final Clock clock;
    private final Counter writes;

    /** Creates the store; {@code writes} counts the committed writes. */
    public CoordinatedStateStore(CoordinatorClient shareCoordinator, QueueStarts starts, Clock clock, Counter writes) {
        this.shareCoordinator = shareCoordinator;
        this.groupCoordinator = starts.groupCoordinator();
        this.starts = starts;
        this.clock = clock;
        this.writes = writes;
    }

    @Override
    public CompletableFuture<Loaded> read(ShareKey key, int term) {
        return read(key, term, null)
                .exceptionallyCompose(failure -> CoordinatorException.errorOf(failure) == ErrorCode.GROUP_ID_NOT_FOUND
                        ? requireMembers(key.groupId())
                                .thenCompose(nothing -> starts.of(key))
                                .thenCompose(start -> read(key, term, start))
                        : CompletableFuture.failedFuture(failure));
    }

    /** @param start what to create if there is no state; null creates none */
    private CompletableFuture<Loaded> read(ShareKey key, int term, @Nullable ShareState start) {
        PartitionId partition = key.partition();
        ReadShareStateRequest request = new ReadShareStateRequest(
                key.groupId(),
                partition.topicId(),
                partition.partition(),
                term,
                start != null,
                start == null ? -1 : start.startOffset());
        return shareCoordinator
                .call(key.groupId(), ApiKey.READ_SHARE_STATE, request, ReadShareStateResponse::errorCode)
                .thenApply(response -> Snapshot.decode(response.state()))
                .thenApply(snapshot -> new Loaded(snapshot.state(), new SequencedWriter(key, snapshot)));
    }

    /** Keeps a stray fetch from creating state that no group would ever delete, or that an administrator has just deleted. */
    private CompletableFuture<Void> requireMembers(String groupId) {
        return groupCoordinator
                .<ShareGroupDescribeResponse>call(
                        groupId,
                        ApiKey.SHARE_GROUP_DESCRIBE,
                        new ShareGroupDescribeRequest(List.of(groupId), false),
                        response -> response.groups().get(0).errorCode())
                .thenAccept(response -> {
                    if (response.groups().get(0).members().isEmpty()) {
                        throw new CoordinatorException(ErrorCode.GROUP_ID_NOT_FOUND, "the share group has no members");
                    }
                });
    }

    private final class SequencedWriter implements Writer {
        private final ShareKey key;
        /** The snapshot of the read or of the last write. Writes never overlap, and their futures order the threads. */
        private Snapshot last;

        SequencedWriter(ShareKey key, Snapshot read) {
            this.key = key;
            this.last = read;
        }

        @Override
        public CompletableFuture<Void> write(ShareState state) {
            last = last.next(state);
            PartitionId partition = key.partition();
            WriteShareStateRequest request = new WriteShareStateRequest(
                    key.groupId(), partition.topicId(), partition.partition(), last.encode(clock.millis()));
            return shareCoordinator
                    .call(key.groupId(), ApiKey.WRITE_SHARE_STATE, request, WriteShareStateResponse::errorCode)
                    .thenRun(writes::increment);
        }
    }
}
