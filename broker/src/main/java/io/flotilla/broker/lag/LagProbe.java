package io.flotilla.broker.lag;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.MeasureLagRequest;
import io.flotilla.wire.message.MeasureLagResponse;
import io.flotilla.wire.message.MeasureLagResponse.Extent;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks the leaders of partitions how far positions are behind. Any thread may call it; it works on one loop. */
public final class LagProbe {
    /** Bounds the batches that a leader holds in memory for one request. */
    private static final int POSITIONS_PER_REQUEST = 64;

    /** A command gets what the other leaders have answered by then. */
    private static final long COMMAND_TIMEOUT_MS = 3_000;

    /** Bounds the answers that a round keeps for reuse, at about 200 bytes each. It asks for further positions each time. */
    private static final int MAX_CACHED = 30_000;

    private static final Lag NOT_MEASURED = Lag.builder().build();

    private final ClusterView view;
    private final LeaderTable leaders;
    private final ControllerClient brokers;
    private final EventLoop loop;

    /** The answers of the last scrape. It knows the first unread records of positions that have not moved, so a stalled group costs no reads. */
    private Map<Position, Lag> previous = Map.of();

    public LagProbe(ClusterView view, LeaderTable leaders, ControllerClient brokers, EventLoop loop) {
        this.view = view;
        this.leaders = leaders;
        this.brokers = brokers;
        this.loop = loop;
    }

    /** Starts a round that waits for slow leaders. Only one may run at a time. */
    Round forScrape() {
        return new Round(false);
    }

    /** Starts a round that waits only briefly. */
    Round forCommand() {
        return new Round(true);
    }

    /** One measurement, which takes the groups a slice at a time. */
    final class Round {
        private final boolean isBrief;
        private final Map<Position, Lag> cache = new HashMap<>();

        /** The earliest position without a commit after which no record arrived. Its answer holds for all later ones. */
        private final Map<PartitionId, Map.Entry<Position, Lag>> quiet = new HashMap<>();

        /** Brokers that failed or were too slow, and would delay each further slice. */
        private final Set<Integer> skipped = new HashSet<>();

        private Round(boolean isBrief) {
            this.isBrief = isBrief;
        }

        /** Completes on the loop and never fails; the result lacks the positions for which no leader answered. */
        CompletableFuture<Map<Position, Lag>> measure(List<Commit> commits) {
            return measurePositions(commits.stream().map(Commit::position).toList());
        }

        CompletableFuture<Map<Position, Lag>> measurePositions(List<Position> positions) {
            return Futures.done()
                    .thenComposeAsync(nothing -> measureOnLoop(earliestUncommitted(positions)), loop)
                    .thenComposeAsync(earliest -> measureOnLoop(positions), loop);
        }

        /** These go first, because in a quiet partition one answer serves every group. */
        private static Collection<Position> earliestUncommitted(List<Position> positions) {
            Map<PartitionId, Position> earliest = new LinkedHashMap<>();
            for (Position position : positions) {
                if (!position.isCommitted()) {
                    earliest.merge(position.partition(), position, (a, b) -> a.sinceMs() <= b.sinceMs() ? a : b);
                }
            }
            return earliest.values();
        }

        /** Lets later rounds resume this one's searches. Call it on the loop. */
        void finish() {
            previous = cache;
        }

        private CompletableFuture<Map<Position, Lag>> measureOnLoop(Collection<Position> positions) {
            Map<Position, Lag> lags = new HashMap<>();
            Set<Position> open = new LinkedHashSet<>();
            for (Position position : positions) {
                Lag known = known(position);
                if (known == null) {
                    open.add(position);
                } else {
                    lags.put(position, known);
                }
            }
            SortedMap<Integer, List<Position>> byLeader = byLeader(open);
            byLeader.keySet().removeAll(skipped);
            return Futures.gather(byLeader.entrySet(), led -> askOrSkip(led.getKey(), led.getValue(), lags))
                    .thenApply(done -> lags);
        }

        private CompletableFuture<Void> askOrSkip(int broker, List<Position> positions, Map<Position, Lag> lags) {
            Map<Position, Lag> answers = new HashMap<>();
            CompletableFuture<Boolean> answered =
                    ask(broker, positions, 0, true, answers).handle((done, failure) -> failure == null);
            return (isBrief ? Futures.orElse(answered, false, loop, COMMAND_TIMEOUT_MS) : answered)
                    .thenAcceptAsync(
                            complete -> {
                                if (!complete) {
                                    skipped.add(broker);
                                }
                                lags.putAll(answers);
                                answers.forEach(this::remember);
                            },
                            loop);
        }

        private @Nullable Lag known(Position position) {
            Map.Entry<Position, Lag> earliest = position.isCommitted() ? null : quiet.get(position.partition());
            return earliest != null && earliest.getKey().sinceMs() <= position.sinceMs()
                    ? earliest.getValue()
                    : cache.get(position);
        }

        private void remember(Position position, Lag lag) {
            if (!position.isCommitted() && lag.timestamp() < 0 && known(position) == null) {
                quiet.put(position.partition(), Map.entry(position, lag));
            } else if (cache.size() < MAX_CACHED) {
                cache.put(position, lag);
            }
        }
    }

    /** Returns the high watermarks of those partitions whose leaders answer. Any thread, any number at a time; reads no log. */
    public CompletableFuture<Map<PartitionId, Long>> highWatermarks(Set<PartitionId> partitions) {
        return measureFromZero(partitions, Lag::records);
    }

    /** Likewise returns the bounds of their logs. */
    CompletableFuture<Map<PartitionId, Extent>> extents(Set<PartitionId> partitions) {
        return measureFromZero(partitions, Lag::extent);
    }

    private <T> CompletableFuture<Map<PartitionId, T>> measureFromZero(
            Set<PartitionId> partitions, Function<Lag, T> figure) {
        Set<Position> starts = new LinkedHashSet<>();
        partitions.forEach(partition -> starts.add(new Position(partition, 0)));
        Map<Position, Lag> lags = new HashMap<>();
        return CompletableFuture.completedFuture(starts)
                .thenComposeAsync(
                        positions -> Futures.gather(
                                byLeader(positions).entrySet(),
                                led -> ask(led.getKey(), led.getValue(), 0, false, lags)),
                        loop)
                .handle((done, failure) -> {
                    Map<PartitionId, T> figures = new HashMap<>();
                    lags.forEach((start, lag) -> figures.put(start.partition(), figure.apply(lag)));
                    return figures;
                });
    }

    private SortedMap<Integer, List<Position>> byLeader(Set<Position> positions) {
        SortedMap<Integer, List<Position>> byLeader = new TreeMap<>();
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
