package io.flotilla.broker.api.data;

import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.ReplicaWatch;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A partition of a {@link FetchSession}: what the client asked for, and the offsets that it last received. */
@NullMarked
final class SessionPartition {
    /** A partition as the client names it: by topic id, or by name before version 13. */
    record Key(String topic, UUID topicId, int partition) {
        boolean isOfTopic(Key other) {
            return topicId.equals(other.topicId) && topic.equals(other.topic);
        }
    }

    enum State {
        /** Each fetch visits it. */
        ACTIVE,
        /** It had nothing to send, and its watch reports when that may change. */
        PARKED,
        REMOVED
    }

    final Key key;
    FetchRequest.Partition request;
    State state = State.PARKED;

    /** Fetches serve lower turns first. */
    long turn = -1;

    /** Null unless the running fetch has visited the partition. */
    @Nullable
    FetchPart part;

    /** Null unless the last fetch that visited the partition could read it. */
    @Nullable
    UUID servedTopicId;

    /** Where that fetch left the reader, or -1. */
    long servedOffset = -1;

    private @Nullable ReplicaWatch watch;
    private long sentHighWatermark = -1;
    private long sentLastStable = -1;
    private long sentLogStart = -1;

    /** An offset, or -1, and at most the replica's {@linkplain ReplicaView#readableBytes count of bytes} before it. */
    private long markedOffset = -1;

    private long markedBytes;

    SessionPartition(Key key, FetchRequest.Partition request) {
        this.key = key;
        this.request = request;
    }

    /** Whether an incremental response must include this answer. Remembers its offsets. */
    boolean isNews(FetchResponse.Partition answer) {
        boolean news = answer.errorCode() != 0
                || answer.highWatermark() != sentHighWatermark
                || answer.lastStableOffset() != sentLastStable
                || answer.logStartOffset() != sentLogStart
                || answer.divergingEpoch().endOffset() >= 0
                || answer.preferredReadReplica() != NearestReplica.LEADER
                || (answer.records() != null && answer.records().isReadable());
        sentHighWatermark = answer.errorCode() == 0 ? answer.highWatermark() : -1;
        sentLastStable = answer.lastStableOffset();
        sentLogStart = answer.logStartOffset();
        return news;
    }

    /** Remembers the count of bytes before an offset, so that a fetch from there can tell what is available without reading it. */
    void mark(long offset, long bytesBefore) {
        markedOffset = offset;
        markedBytes = bytesBefore;
    }

    /** Returns the bytes from the fetch offset up to this count, or a negative number if only a read can tell. */
    long bytesUpTo(long readableBytes) {
        return markedOffset == request.fetchOffset() ? readableBytes - markedBytes : -1;
    }

    void countRead(ConnectionUsage usage, int bytes, long nowNanos) {
        if (servedTopicId != null) {
            usage.read(servedTopicId, bytes, nowNanos);
            if (servedOffset >= 0) {
                usage.readUpTo(servedTopicId, key.partition(), servedOffset, nowNanos);
            }
        }
    }

    /** Repeats the last answer of a parked partition. */
    FetchResponse.Partition lastAnswer(boolean readCommitted) {
        return FetchResponse.Partition.builder()
                .partitionIndex(key.partition())
                .highWatermark(sentHighWatermark)
                .lastStableOffset(sentLastStable)
                .logStartOffset(sentLogStart)
                .abortedTransactions(readCommitted ? List.of() : null)
                .records(Unpooled.EMPTY_BUFFER)
                .build();
    }

    /** Makes sure that the session learns of a change after this version of the replica's state. */
    void watch(FetchSession session, ReplicaView replica, long seenVersion, TaskBatch tasks) {
        if (watch == null || !watch.isWatching(replica)) {
            stopWatching(tasks);
            watch = new ReplicaWatch(replica, seenVersion) {
                @Override
                protected void changed(ReplicaView watched) {
                    session.changed(SessionPartition.this, watched.clientLoop(Fetch.class));
                }
            };
            watch.start(tasks);
        }
    }

    boolean isWatched() {
        return watch != null && watch.isRegistered();
    }

    void stopWatching(TaskBatch tasks) {
        if (watch != null) {
            watch.stop(tasks);
        }
    }
}
