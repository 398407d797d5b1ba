package io.flotilla.broker.lag;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.MeasureLagRequest;
import io.flotilla.wire.message.MeasureLagResponse;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks the leaders of partitions how far positions are behind. Runs on one loop, one measurement at a time. */
public final class LagProbe {
    /** Bounds the batches that a leader holds in memory for one request. */
    private static final int POSITIONS_PER_REQUEST = 64;

    /** A command gets what the other leaders have answered by then. */
    private static final long COMMAND_TIMEOUT_MS = 3_000;

    private static final Lag NOT_MEASURED = Lag.builder().build();

    private final ClusterView view;
    private final LeaderTable leaders;
    private final ControllerClient brokers;
    private final EventLoop loop;

    /** The last result. It knows the first unread records of positions that have not moved, so a stalled group costs no reads. */
    private Map<Position, Lag> previous = Map.of();

    public LagProbe(ClusterView view, LeaderTable leaders, ControllerClient brokers, EventLoop loop) {
        this.view = view;
        this.leaders = leaders;
        this.brokers = brokers;
        this.loop = loop;
    }

    /** Completes on the loop and never fails; the result lacks the positions for which no leader answered. */
    CompletableFuture<Map<Position, Lag>> measure(Set<Position> positions) {
        Map<Position, Lag> lags = new HashMap<>();
        return askLeaders(positions, true, lags).thenApply(done -> {
            previous = lags;
            return lags;
        });
    }

    /** Like {@link #measure}, but from any thread and any number at a time, and it waits only briefly. */
    CompletableFuture<Map<Position, Lag>> measureOnce(List<Position> positions) {
        Map<Position, Lag> lags = new HashMap<>();
        return CompletableFuture.completedFuture(new LinkedHashSet<>(positions))
                .thenComposeAsync(
                        distinct -> Futures.orElse(askLeaders(distinct, true, lags), lags, loop, COMMAND_TIMEOUT_MS),
                        loop)
                .thenApplyAsync(HashMap::new, loop);
    }

    /** Returns the high watermarks of those partitions whose leaders answer. Any thread, any number at a time; reads no log. */
    public CompletableFuture<Map<PartitionId, Long>> highWatermarks(Set<PartitionId> partitions) {
        Set<Position> starts = new LinkedHashSet<>();
        partitions.forEach(partition -> starts.add(new Position(partition, 0)));
        return CompletableFuture.completedFuture(starts)
                .thenComposeAsync(positions -> askLeaders(positions, false, new HashMap<>()), loop)
                .thenApply(lags -> {
                    Map<PartitionId, Long> ends = new HashMap<>();
                    lags.forEach((start, lag) -> ends.put(start.partition(), lag.records()));
                    return ends;
                });
    }

    private CompletableFuture<Map<Position, Lag>> askLeaders(
            Set<Position> positions, boolean timestamps, Map<Position, Lag> lags) {
        CompletableFuture<?>[] answers = byLeader(positions).entrySet().stream()
                .map(led -> ask(led.getKey(), led.getValue(), 0, timestamps, lags))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(answers).handle((done, failure) -> lags);
    }

    private SortedMap<Integer, List<Position>> byLeader(Set<Position> positions) {
        SortedMap<Integer, List<Position>> byLeader = new TreeMap<>();
        if (!view.image().features().allows(FormatGate.LAG_PROBES)) {
            return byLeader;
        }
        for (Position position : positions) {
            LeaderTable.Leader leader = leaders.leader(position.partition());
            if (leader != null && view.isAlive(leader.brokerId())) {
                byLeader.computeIfAbsent(leader.brokerId(), id -> new ArrayList<>())
                        .add(position);
            }
        }
        return byLeader;
    }

    /** Sends one request after the other, and gives up on the broker when one fails. */
    private CompletableFuture<Void> ask(
            int broker, List<Position> positions, int from, boolean timestamps, Map<Position, Lag> lags) {
        if (from == positions.size()) {
            return CompletableFuture.completedFuture(null);
        }
        List<Position> part = positions.subList(from, Math.min(from + POSITIONS_PER_REQUEST, positions.size()));
        MeasureLagRequest request = new MeasureLagRequest(
                part.stream().map(position -> question(position, timestamps)).toList());
        return brokers.<MeasureLagResponse>askBroker(broker, ApiKey.MEASURE_LAG, request)
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                store(part, response.lags(), lags);
                            }
                        },
                        loop)
                .thenCompose(response -> ask(broker, positions, from + part.size(), timestamps, lags));
    }

    private MeasureLagRequest.Position question(Position position, boolean timestamps) {
        Lag known = previous.getOrDefault(position, NOT_MEASURED);
        // The record of an open transaction may yet be aborted.
        boolean stable = known.extent().firstOffset() < known.extent().stableOffset();
        return new MeasureLagRequest.Position(
                position.partition().topicId(),
                position.partition().partition(),
                // A leader of an older release ignores sinceMs, and finds no lag here.
                position.isCommitted() ? position.offset() : Long.MAX_VALUE,
                timestamps,
                position.shareGroup(),
                position.sinceMs(),
                position.isCommitted() && position.offset() <= known.extent().endOffset()
                        ? known.extent().firstOffset()
                        : -1,
                stable ? known.timestamp() : -1);
    }

    private static void store(List<Position> asked, List<Lag> answers, Map<Position, Lag> lags) {
        for (int i = 0; i < answers.size(); i++) {
            if (answers.get(i).records() >= 0) {
                lags.put(asked.get(i), answers.get(i));
            }
        }
    }
}
