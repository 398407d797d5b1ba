package io.flotilla.broker.request;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One connection's share of the {@link RequestBudget}. A produce that does not fit stays in the socket; other requests are always read.
 *
 * <ul>
 *   <li>Produces within {@link RequestLimits#guaranteedBytes} need no budget, so nobody can delay them.
 *   <li>A connection without running requests may use the whole budget, and waits in line when that is exhausted.
 *   <li>A connection with running produces may use only the first half of the budget, and none of it while one of them goes to a partition
 *       that holds more than its share. It waits for its own responses instead.
 * </ul>
 *
 * Lives on the connection's loop.
 */
@NullMarked
final class ProduceAdmission implements FrameAdmission {
    /** A length costs its sender nothing, so it reserves only this much, and only for one or two periods. */
    static final int MAX_RESERVED_BYTES = 2 << 20;

    static final long RESERVATION_PERIOD_MS = 1_000;

    private enum State {
        /** No produce waits, and none is partly read. */
        OPEN,
        AWAITING_RESPONSES,
        AWAITING_BUDGET,
        ADMITTED
    }

    private final RequestBudget budget;
    private final int guaranteedBytes;
    private final EventLoop loop;
    private final Runnable adjustReading;

    private State state = State.OPEN;
    /** The length of the produce that waits. */
    private int nextBytes;

    private int runningRequests;
    private long runningProduceBytes;
    /** The newest running produce that found a partition above its share. */
    private @Nullable Exchange aboveShare;

    /** What the budget counts for the admitted frame until that has arrived; 0 unless {@code ADMITTED}. */
    private int reservedBytes;

    private boolean reservationIsOld;
    private boolean timerSet;
    private boolean closed;

    /** @param adjustReading runs when {@link #isWaiting} has changed, unless {@link #answered} changed it */
    ProduceAdmission(RequestBudget budget, int guaranteedBytes, EventLoop loop, Runnable adjustReading) {
        this.budget = budget;
        this.guaranteedBytes = guaranteedBytes;
        this.loop = loop;
        this.adjustReading = adjustReading;
    }

    @Override
    public boolean admits(int frameBytes, short apiKey) {
        if (state == State.OPEN && apiKey == ApiKey.PRODUCE.number()) {
            nextBytes = frameBytes;
            decide();
            if (isWaiting()) {
                adjustReading.run();
            }
        }
        return !isWaiting();
    }

    /** Whether the connection must not read. */
    boolean isWaiting() {
        return state == State.AWAITING_RESPONSES || state == State.AWAITING_BUDGET;
    }

    /** A whole frame has arrived. */
    void arrived() {
        if (state == State.ADMITTED) {
            state = State.OPEN;
            releaseReservation();
        }
    }

    /** @param request null if its version is unknown */
    void started(Exchange exchange, @Nullable ApiMessage request) {
        runningRequests++;
        budget.take(exchange.keptBytes());
        if (request != null && exchange.isProduce()) {
            runningProduceBytes += exchange.frameBytes();
            // The first condition spares a broker that keeps up the look-up of the partitions.
            long share = budget.partitionShare();
            if (budget.used() > share && exchange.route().heldBytes(request) > share) {
                aboveShare = exchange;
            }
        }
    }

    void answered(Exchange exchange) {
        runningRequests--;
        if (exchange.isProduce()) {
            runningProduceBytes -= exchange.frameBytes();
        }
        if (exchange.equals(aboveShare)) {
            aboveShare = null;
        }
        budget.give(exchange.keptBytes());
        if (state == State.AWAITING_RESPONSES) {
            decide();
        }
    }

    void closed() {
        closed = true;
        state = State.OPEN;
        releaseReservation();
    }

    private void decide() {
        int bytes = Math.min(nextBytes, MAX_RESERVED_BYTES);
        if (runningProduceBytes + nextBytes <= guaranteedBytes) {
            state = State.ADMITTED;
        } else if (runningRequests > 0 && !mayPipeline()) {
            state = State.AWAITING_RESPONSES;
        } else if (budget.tryTake(bytes)) {
            reserve(bytes);
        } else {
            state = State.AWAITING_BUDGET;
            budget.takeWhenAvailable(bytes, () -> loop.execute(() -> granted(bytes)));
        }
    }

    /** A produce behind another kind of request could not start, and would hold its memory for as long as a long poll takes. */
    private boolean mayPipeline() {
        return runningProduceBytes > 0 && aboveShare == null && !budget.isHalfUsed();
    }

    private void granted(int bytes) {
        if (closed) {
            budget.give(bytes);
        } else {
            reserve(bytes);
            adjustReading.run();
        }
    }

    private void reserve(int bytes) {
        state = State.ADMITTED;
        reservedBytes = bytes;
        reservationIsOld = false;
        setTimer();
    }

    /** One timer serves all the frames of a period. */
    private void setTimer() {
        if (!timerSet) {
            timerSet = true;
            loop.schedule(this::expireReservation, RESERVATION_PERIOD_MS);
        }
    }

    private void expireReservation() {
        timerSet = false;
        if (reservationIsOld) {
            releaseReservation();
        } else if (reservedBytes > 0) {
            reservationIsOld = true;
            setTimer();
        }
    }

    private void releaseReservation() {
        int bytes = reservedBytes;
        if (bytes > 0) {
            reservedBytes = 0;
            budget.give(bytes);
        }
    }
}
