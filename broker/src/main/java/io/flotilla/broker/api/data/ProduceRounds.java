package io.flotilla.broker.api.data;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Has large Produce requests handled in rounds where processors are scarce. A producer that sends as fast as it goes has several of
 * them on their way; handled one by one, each costs wake-ups, messages to followers and syncs of its own, and finds the caches cold.
 * So they wait until the round before is answered and producers have sent as many as they had on their way lately, or have had a moment
 * to do so; then all of them go on at once. Small requests, which somebody may wait for, are handled at once, unless one before them
 * on their connection waits.
 */
public final class ProduceRounds implements Handler<ProduceRequest, ProduceResponse> {
    /** Less than two batches of the default {@code batch.size} that are nearly full: a producer that sends such has more waiting. */
    private static final int LARGE_BYTES = 24 << 10;
    /** Long enough for producers to take in their answers and to send what is ready. */
    private static final long GATHER_MS = 5;

    /** Long enough for a producer that is short of processors itself to fill its window. */
    private static final long LONG_GATHER_MS = 25;

    /** The most requests that an idempotent producer has on their way to a broker (KIP-98); with so many a round is large enough. */
    private static final int WINDOW = 5;
    /** Longer than a round takes, unless one of its partitions has no majority: for that the others do not wait. */
    private static final long MOST_MS = 50;

    private final ProduceHandler handler;
    private final Supplier<Processors> processors;
    private final Map<EventLoop, Rounds> loops = new ConcurrentHashMap<>();

    /** @param handler of all requests, in whatever round */
    public ProduceRounds(ProduceHandler handler, Supplier<Processors> processors) {
        this.handler = handler;
        this.processors = processors;
    }

    @Override
    public ApiKey api() {
        return handler.api();
    }

    @Override
    public Access<ProduceRequest, ProduceResponse> access() {
        return handler.access();
    }

    @Override
    public CompletableFuture<ProduceResponse> handle(RequestContext context, ProduceRequest request) {
        Rounds rounds = loops.computeIfAbsent(context.loop(), Rounds::new);
        boolean waits = rounds.holds(context.connectionId()) || isLarge(request) && processors.get() != Processors.FREE;
        return waits ? rounds.hold(context, request) : handler.handle(context, request);
    }

    private static boolean isLarge(ProduceRequest request) {
        long bytes = 0;
        for (ProduceRequest.Topic topic : request.topicData()) {
            for (ProduceRequest.Partition partition : topic.partitionData()) {
                bytes += partition.records() == null ? 0 : partition.records().readableBytes();
            }
        }
        return bytes >= LARGE_BYTES;
    }

    @Override
    public ProduceResponse error(RequestContext context, ProduceRequest request, ErrorCode error, String message) {
        return handler.error(context, request, error, message);
    }

    private record Held(RequestContext context, ProduceRequest request, CompletableFuture<ProduceResponse> answer) {}

    /** Those of the connections of one loop, on which everything here happens: a request's answer is made there too. */
    private final class Rounds {
        private final EventLoop loop;
        /** The next round, in the order of arrival. */
        private List<Held> held = new ArrayList<>();

        private final Set<Long> connections = new HashSet<>();
        private EventLoop.Timer start;
        /** The number of the round under way, how many requests it has, and how many of them have no answer yet. */
        private long round;

        private int size;
        private int unanswered;
        /** How many producers had on their way at once lately: one fewer after each round with fewer. */
        private int most;
        /** With so many the next round need not wait for more; out of reach while one is under way. */
        private int enough = Integer.MAX_VALUE;

        /** Whether the last round had several requests of one connection. */
        private boolean pipelined;

        Rounds(EventLoop loop) {
            this.loop = loop;
        }

        boolean holds(long connection) {
            return !connections.isEmpty() && connections.contains(connection);
        }

        CompletableFuture<ProduceResponse> hold(RequestContext context, ProduceRequest request) {
            Held next = new Held(context, request, new CompletableFuture<>());
            held.add(next);
            connections.add(context.connectionId());
            if (held.size() == 1) {
                start = loop.schedule(this::start, unanswered == 0 ? gatherMs() : MOST_MS);
            }
            if (held.size() >= enough) {
                start.cancel();
                start();
            }
            return next.answer;
        }

        /**
         * Where there is no processor to be had, a larger round gives back more time than it takes to gather. But not to producers that
         * send nothing while they wait: those that wait for each answer, and those whose window is full.
         */
        private long gatherMs() {
            boolean worthIt = pipelined && most <= WINDOW && processors.get() == Processors.EXHAUSTED;
            return worthIt ? LONG_GATHER_MS : GATHER_MS;
        }

        private void start() {
            List<Held> requests = held;
            held = new ArrayList<>();
            pipelined = requests.size() > connections.size();
            connections.clear();
            size = requests.size();
            unanswered = size;
            enough = Integer.MAX_VALUE;
            long number = ++round;
            for (Held next : requests) {
                handler.attempt(next.context, next.request).whenComplete((response, failure) -> {
                    answered(number);
                    if (failure == null) {
                        next.answer.complete(response);
                    } else {
                        next.answer.completeExceptionally(failure);
                    }
                });
            }
        }

        private void answered(long number) {
            if (number != round || --unanswered > 0) {
                return;
            }
            most = Math.max(size + held.size(), most - 1);
            enough = most;
            if (!held.isEmpty()) {
                start.cancel();
                start = loop.schedule(this::start, gatherMs());
            }
        }
    }
}
