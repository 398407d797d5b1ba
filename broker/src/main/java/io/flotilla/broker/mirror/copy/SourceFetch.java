package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.mirror.copy.SourceRequests.PartitionKey;
import io.flotilla.broker.mirror.source.Fetched;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One Fetch from a source broker, and the copying of its response. Used once. */
final class SourceFetch {
    private static final int LAST_VERSION_BY_NAME = 12;
    private static final int FIRST_VERSION_WITH_DIVERGENCE = 12;

    /** Bounds how long a response of tiny batches holds the loop at a time. */
    private static final int MAX_BATCHES_PER_TURN = 1_024;

    /** A compacted topic stores its {@link CopyLag#completeMs} four times per {@code delete.retention.ms}, but no more often than this. */
    private static final long MIN_SAVE_INTERVAL_MS = 600_000;

    private record Answer(MirrorPartition partition, FetchResponse.Partition body) {
        ByteBuf records() {
            return Objects.requireNonNullElse(body.records(), Unpooled.EMPTY_BUFFER);
        }
    }

    private final SourceFetcher fetcher;
    private final LinkCopier link;
    private final Clock clock;
    private final @Nullable SourceFetchSession session;
    private final long askedMs;
    private final Map<MirrorPartition, MirrorPartition.Position> positions = new LinkedHashMap<>();
    private final Queue<Answer> answers = new ArrayDeque<>();
    private long responseBytes;

    /** Those of the first of the {@link #answers}, once they are being appended. */
    private @Nullable FetchedBatches batches;

    SourceFetch(
            SourceFetcher fetcher,
            LinkCopier link,
            List<MirrorPartition> partitions,
            @Nullable SourceFetchSession session) {
        this.fetcher = fetcher;
        this.link = link;
        this.session = session;
        this.clock = link.clock();
        this.askedMs = clock.millis();
        partitions.forEach(partition -> positions.put(partition, partition.position()));
    }

    /** Completes when the response is appended, which is before it is committed. */
    CompletableFuture<Void> run(SourceConnection source, FetchSizer.Limits limits) {
        boolean byId = positions.keySet().stream().allMatch(MirrorPartition::hasSourceTopicId);
        return source.fetch(
                        byId ? ApiKey.FETCH.highestVersion() : LAST_VERSION_BY_NAME,
                        version -> request(limits, version))
                .thenCompose(fetched -> CompletableFuture.completedFuture(fetched)
                        .thenCompose(same -> take(source, fetched))
                        .whenComplete((nothing, failure) -> fetched.release()));
    }

    private FetchRequest request(FetchSizer.Limits limits, int version) {
        FetchRequest.Builder request = FetchRequest.builder()
                .maxWaitMs(limits.maxWaitMs())
                .minBytes(limits.minBytes())
                .maxBytes(limits.maxBytes());
        List<FetchRequest.Topic> topics = SourceRequests.byTopic(
                positions.keySet(), partition -> wanted(partition, limits, version), SourceFetch::topic);
        return session == null
                ? request.topics(topics).build()
                : session.request(request, topics, version <= LAST_VERSION_BY_NAME);
    }

    private FetchRequest.Partition wanted(MirrorPartition partition, FetchSizer.Limits limits, int version) {
        MirrorPartition.Position position = Objects.requireNonNull(positions.get(partition));
        boolean compares = version >= FIRST_VERSION_WITH_DIVERGENCE;
        return FetchRequest.Partition.builder()
                .partition(partition.index())
                .currentLeaderEpoch(position.leaderEpoch())
                .fetchOffset(position.offset())
                .lastFetchedEpoch(compares ? position.lastEpoch() : MirrorMark.NO_EPOCH)
                .partitionMaxBytes(partition.isCaughtUp() ? limits.caughtUpBytes() : limits.backlogBytes())
                .build();
    }

    private static FetchRequest.Topic topic(MirrorPartition first, List<FetchRequest.Partition> partitions) {
        return new FetchRequest.Topic(first.topicName(), first.topic().sourceTopicId(), partitions);
    }

    private CompletableFuture<Void> take(SourceConnection source, Fetched fetched) {
        boolean byName = fetched.version() <= LAST_VERSION_BY_NAME;
        match(fetched.response(), byName);
        if (!answers.isEmpty()) {
            fetcher.advance(turns(fetched.response().throttleTimeMs() > 0));
        }
        fetcher.received(responseBytes, clock.millis() - askedMs);
        // A name may be a re-created topic's, whose records and log start must not reach the copy.
        List<MirrorPartition> unverified = byName
                ? answers.stream()
                        .filter(this::changesLog)
                        .map(Answer::partition)
                        .filter(MirrorPartition::hasSourceTopicId)
                        .toList()
                : List.of();
        if (unverified.isEmpty()) {
            return copy();
        }
        return source.call(SourceRequests.metadata(unverified)).thenCompose(metadata -> {
            Map<String, MetadataResponse.Topic> topics = SourceRequests.topicsOf(metadata);
            for (MirrorPartition partition : unverified) {
                if (fetcher.wants(partition) && !partition.checkIdentity(topics.get(partition.topicName()))) {
                    positions.remove(partition);
                    link.refreshSoon();
                }
            }
            return copy();
        });
    }

    private boolean changesLog(Answer answer) {
        return answer.records().isReadable()
                || answer.body().logStartOffset() > answer.partition().replica().logStartOffset();
    }

    /** Queues the answers that may be copied, and handles the others. */
    private void match(FetchResponse response, boolean byName) {
        Map<PartitionKey, FetchResponse.Partition> bodies =
                session == null ? SourceRequests.partitionsOf(response, byName) : session.answers(response);
        if (isIncremental() && response.errorCode() != ErrorCode.NONE.code()) {
            // The source has evicted the session, or restarted. The next fetch starts a new one.
            return;
        }
        for (MirrorPartition partition : positions.keySet()) {
            FetchResponse.Partition body = bodies.get(new PartitionKey(
                    byName ? partition.topicName() : partition.topic().sourceTopicId(), partition.index()));
            short error = body == null ? response.errorCode() : body.errorCode();
            if (!fetcher.wants(partition) || (body == null && error == ErrorCode.NONE.code())) {
                // A source that throttles leaves partitions out.
                continue;
            }
            if (error == ErrorCode.OFFSET_OUT_OF_RANGE.code()
                    || (body != null && body.divergingEpoch().endOffset() >= 0)) {
                partition.setNeedsProbe(true);
                // After a trim the copy skips at once, or the next trim would overtake it again.
                if (body == null || body.logStartOffset() <= partition.copy().position()) {
                    partition.backOff();
                }
            } else if (body == null || error != ErrorCode.NONE.code()) {
                partition.fail(Trouble.ofCode(error, partition.topicName()));
                link.refreshSoon();
            } else {
                Answer answer = new Answer(partition, body);
                responseBytes += answer.records().readableBytes();
                partition
                        .offer()
                        .answered(body.highWatermark(), answer.records().isReadable());
                answers.add(answer);
            }
        }
    }

    private boolean isIncremental() {
        return session != null && session.isIncremental();
    }

    private List<FetchOrder.Turn> turns(boolean throttled) {
        List<FetchOrder.Turn> turns = new ArrayList<>();
        for (Answer answer : answers) {
            MirrorPartition partition = answer.partition();
            if (answer.records().isReadable()) {
                turns.add(new FetchOrder.Turn(partition, true));
            } else if (partition.isBehind()) {
                // A source owes the first partition a batch. If it cannot read one, the others must not wait for that.
                boolean withheld = turns.isEmpty() && !isIncremental() && !throttled;
                if (withheld) {
                    partition.offer().withheld(clock.nanoTime());
                }
                turns.add(new FetchOrder.Turn(partition, withheld));
            }
        }
        return turns;
    }

    private CompletableFuture<Void> copy() {
        for (int left = MAX_BATCHES_PER_TURN; !answers.isEmpty(); ) {
            if (left == 0) {
                return CompletableFuture.runAsync(() -> {}, link.loop()).thenCompose(nothing -> copy());
            }
            Answer answer = answers.element();
            MirrorPartition partition = answer.partition();
            boolean wanted = fetcher.wants(partition);
            if (batches == null
                    && wanted
                    && isAsAsked(partition)
                    && partition.copy().followCuts(answer.body().highWatermark())) {
                batches = begin(answer);
            }
            if (batches != null && wanted && batches.appendNext()) {
                left--;
                continue;
            }
            if (batches != null) {
                finish(answer, batches);
            }
            batches = null;
            answers.remove();
        }
        return CompletableFuture.completedFuture(null);
    }

    private boolean isAsAsked(MirrorPartition partition) {
        MirrorPartition.Position asked = positions.get(partition);
        return asked != null && asked.offset() == partition.copy().position();
    }

    private FetchedBatches begin(Answer answer) {
        MirrorPartition partition = answer.partition();
        boolean empty = partition.copy().isEmpty();
        if (empty) {
            partition.lag().wasEmptyAt(askedMs);
        }
        return new FetchedBatches(partition, answer.records(), answer.body().highWatermark(), responseBytes, empty);
    }

    private void finish(Answer answer, FetchedBatches copied) {
        MirrorPartition partition = answer.partition();
        if (copied.appendedBytes() > 0) {
            fetcher.appended(partition, copied.appendedBytes());
        }
        if (!fetcher.wants(partition)) {
            return;
        }
        CopyLog copy = partition.copy();
        long sourceEnd = answer.body().highWatermark();
        Trouble trouble = copied.trouble();
        if (trouble != null) {
            partition.fail(trouble);
        } else if (partition.isBehind() && partition.offer().isOverdue()) {
            partition.fail(Trouble.withheld(copy.position()));
        } else if (answer.records().isReadable() && copied.appendedBytes() == 0) {
            partition.backOff();
        } else {
            partition.succeeded(Objects.requireNonNull(positions.get(partition)).leaderEpoch());
        }
        if (sourceEnd == copy.position()) {
            // A source without records sends no batch that the gap would end at.
            partition.replica().mirror().fillTo(sourceEnd);
        }
        copy.followStart(answer.body().logStartOffset());
        partition.lag().fetched(sourceEnd, partition.replica().offsets().logEndOffset(), askedMs, clock.millis());
        if (partition.replica().config().compact()) {
            copy.saveComplete(
                    partition.completeMs(), Math.max(MIN_SAVE_INTERVAL_MS, partition.tombstoneRetentionMs() / 4));
        }
    }
}
