package io.flotilla.broker.cut;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes the cuts that mirror links request. All waiting requests share the next one. Runs on the metadata loop. */
public final class RequestedCuts {
    /** A request whose cut is further away fails at once, so that it does not block its link's connection. */
    private static final long MAX_WAIT_MS = 5_000;
    /** The further time in which the cut must begin. */
    private static final long GRACE_MS = 1_000;
    /** A link has one request at a time, and each response takes a copy of the offsets. */
    private static final int MAX_WAITING = 32;

    private record Request(boolean withOffsets, CompletableFuture<TakenCut> cut) {}

    private final CutLeader leader;
    private final EventLoop loop;
    private final CutSpacing spacing;
    private final HoldLimit limit = new HoldLimit();
    private final List<Request> waiting = new ArrayList<>();

    /** Whether an attempt is scheduled or under way. */
    private boolean isBusy;

    public RequestedCuts(CutLeader leader) {
        this.leader = leader;
        this.loop = leader.loop;
        this.spacing = new CutSpacing(leader.nanoTime());
    }

    /** Completes with a cut that begins after this call. Fails with {@link ApiException} or {@link VoidCutException}. Any thread. */
    public CompletableFuture<TakenCut> request(boolean withOffsets) {
        return loop.forClients(RequestedCuts.class).call(() -> enqueue(withOffsets));
    }

    private CompletableFuture<TakenCut> enqueue(boolean withOffsets) {
        if (!leader.image().features().allows(FormatGate.MIRROR_CUTS)) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "cuts for mirror links need format version " + FormatGate.MIRROR_CUTS.since());
        }
        long waitMs = spacing.waitMs(leader.nanoTime());
        if (waitMs > MAX_WAIT_MS) {
            throw tooSoon("the next cut can begin in " + waitMs + " ms, because each one pauses commits");
        }
        if (waiting.size() >= MAX_WAITING) {
            throw tooSoon(MAX_WAITING + " requests already wait for a cut");
        }
        Request request = new Request(withOffsets, new CompletableFuture<>());
        waiting.add(request);
        EventLoop.Timer timer = loop.schedule(
                () -> {
                    if (waiting.remove(request)) {
                        request.cut().completeExceptionally(tooSoon("an earlier cut was slow, and delays the next"));
                    }
                },
                MAX_WAIT_MS + GRACE_MS);
        scheduleNext();
        return request.cut().whenComplete((_, _) -> timer.cancel());
    }

    private static ApiException tooSoon(String reason) {
        return new ApiException(ErrorCode.THROTTLING_QUOTA_EXCEEDED, reason);
    }

    private void scheduleNext() {
        if (isBusy || waiting.isEmpty()) {
            return;
        }
        isBusy = true;
        CompletableFuture<Void> ended = loop.delay(spacing.waitMs(leader.nanoTime()))
                // The hold of a deposed leader would void its successor's cuts.
                .thenCompose(_ -> leader.confirm())
                .thenComposeAsync(_ -> leader.inTurn(this::take), loop);
        Futures.then(ended, loop, _ -> endAttempt(), failure -> {
            takeWaiting().forEach(request -> request.cut().completeExceptionally(failure));
            endAttempt();
        });
    }

    private void endAttempt() {
        isBusy = false;
        scheduleNext();
    }

    private List<Request> takeWaiting() {
        List<Request> requests = List.copyOf(waiting);
        waiting.clear();
        return requests;
    }

    private CompletableFuture<Void> take() {
        if (waiting.isEmpty()) {
            return Futures.done();
        }
        CutAttempt attempt = CutAttempt.forLinks(leader, limit, waiting.stream().anyMatch(Request::withOffsets));
        List<Request> served = takeWaiting();
        return attempt.take()
                .handleAsync(
                        (cut, failure) -> {
                            spacing.ended(leader.nanoTime(), attempt.heldNanos());
                            for (Request request : served) {
                                if (failure == null) {
                                    request.cut().complete(cut);
                                } else {
                                    request.cut().completeExceptionally(failure);
                                }
                            }
                            return null;
                        },
                        loop);
    }
}
