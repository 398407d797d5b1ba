package io.flotilla.broker.internaltopic;

import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The leader of partition {@code t-0}, as a coordinator reaches it over the network. */
public final class RecoveredLog implements BrokerChannel {
    public final TestMetadata metadata = new TestMetadata();
    public final PartitionId id;
    public boolean reachable = true;
    public boolean alive = true;
    public int questions;

    /** The first offset of each term. */
    private final NavigableMap<Integer, Long> terms = new TreeMap<>();

    private final Leaders leaders = new Leaders();

    public RecoveredLog() {
        this(List.of(1));
    }

    public RecoveredLog(List<Integer> replicas) {
        id = new PartitionId(metadata.addTopic("t", 1, replicas).id(), 0);
        replicas.forEach(metadata::addBroker);
        elect(1, 0);
    }

    public Recoveries recoveries(long startedMs) {
        return new Recoveries(metadata::image, leaders, broker -> alive, this, timeMs -> timeMs <= startedMs);
    }

    public int term() {
        return terms.lastKey();
    }

    /** Starts a term at an offset, and gives up what the log had from there on. */
    public void elect(int term, long offset) {
        terms.entrySet().removeIf(start -> start.getValue() > offset || start.getKey() >= term);
        terms.put(term, offset);
        leaders.set(id, 1, term);
    }

    public void recover(long offset, long nowMs) {
        elect(RecoveryTerms.next(term(), nowMs), offset);
    }

    @Override
    @SuppressWarnings("unchecked") // The coordinator asks for nothing else.
    public <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request) {
        questions++;
        if (!reachable) {
            return CompletableFuture.failedFuture(new IOException("no route"));
        }
        var topics = ((OffsetForLeaderEpochRequest) request)
                .topics().stream().map(this::answer).toList();
        return CompletableFuture.completedFuture((R) new OffsetForLeaderEpochResponse(0, topics));
    }

    private OffsetForLeaderEpochResponse.Topic answer(OffsetForLeaderEpochRequest.Topic asked) {
        var next = terms.higherEntry(asked.partitions().get(0).leaderEpoch());
        var end = OffsetForLeaderEpochResponse.Partition.builder().endOffset(next == null ? -1 : next.getValue());
        return new OffsetForLeaderEpochResponse.Topic(asked.topic(), List.of(end.build()));
    }
}
