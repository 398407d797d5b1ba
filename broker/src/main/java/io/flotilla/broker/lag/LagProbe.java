package io.flotilla.broker.lag;

import io.flotilla.broker.env.EventLoop;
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

    private final ClusterView view;
    private final LeaderTable leaders;
    private final ControllerClient brokers;
    private final EventLoop loop;

    /** The last result. It knows the timestamps of positions that have not moved, so a stalled group costs no reads. */
    private Map<Position, Lag> previous = Map.of();

    public LagProbe(ClusterView view, LeaderTable leaders, ControllerClient brokers, EventLoop loop) {
        this.view = view;
        this.leaders = leaders;
        this.brokers = brokers;
        this.loop = loop;
    }

    /** Completes on the loop and never fails; the result lacks the positions for which no leader answered. */
    CompletableFuture<Map<Position, Lag>> measure(Set<Position> positions) {
        return askLeaders(positions, true).thenApply(lags -> {
            previous = lags;
            return lags;
        });
    }

    /** Like {@link #measure}, but from any thread and any number at a time. */
    CompletableFuture<Map<Position, Lag>> measureOnce(List<Position> positions) {
        return CompletableFuture.completedFuture(new LinkedHashSet<>(positions))
                .thenComposeAsync(distinct -> askLeaders(distinct, true), loop);
    }

    /** Returns the high watermarks of those partitions whose leaders answer. Any thread, any number at a time; reads no log. */
    public CompletableFuture<Map<PartitionId, Long>> highWatermarks(Set<PartitionId> partitions) {
        Set<Position> starts = new LinkedHashSet<>();
        partitions.forEach(partition -> starts.add(new Position(partition, 0)));
        return CompletableFuture.completedFuture(starts)
                .thenComposeAsync(positions -> askLeaders(positions, false), loop)
                .thenApply(lags -> {
                    Map<PartitionId, Long> ends = new HashMap<>();
                    lags.forEach((start, lag) -> ends.put(start.partition(), lag.records()));
                    return ends;
                });
    }

    private CompletableFuture<Map<Position, Lag>> askLeaders(Set<Position> positions, boolean timestamps) {
        Map<Position, Lag> lags = new HashMap<>();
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
        return new MeasureLagRequest.Position(
                position.partition().topicId(),
                position.partition().partition(),
                position.offset(),
                timestamps && knownTimestamp(position) < 0,
                position.shareGroup());
    }

    private void store(List<Position> asked, List<Lag> answers, Map<Position, Lag> lags) {
        for (int i = 0; i < answers.size(); i++) {
            Position position = asked.get(i);
            Lag lag = answers.get(i);
            if (lag.records() >= 0) {
                lags.put(
                        position,
                        new Lag(lag.records(), Math.max(lag.timestamp(), knownTimestamp(position)), lag.queue()));
            }
        }
    }

    private long knownTimestamp(Position position) {
        Lag known = previous.get(position);
        return known == null ? -1 : known.timestamp();
    }
}
