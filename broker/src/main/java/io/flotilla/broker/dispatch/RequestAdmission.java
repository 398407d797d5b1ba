package io.flotilla.broker.dispatch;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection reads its next request. One of over {@link #MAX_QUEUED_BYTES} stays in the socket until it can start. A produce
 * also stays there until it fits the connection's share of the {@link RequestBudget}:
 *
 * <ul>
 *   <li>Produces within {@link RequestLimits#guaranteedBytes} need no budget, so nobody can delay them.
 *   <li>A connection without running requests may use the whole budget, and waits in line when that is exhausted, unless the
 *       first partition of its produce has its place in the reserve free.
 *   <li>A connection with running produces may use only the first half of the budget, and none of it while one of them goes to a partition
 *       that holds more than its share. It waits for its own responses instead.
 * </ul>
 *
 * Lives on the connection's loop.
 */
@NullMarked
final class RequestAdmission implements FrameAdmission {
    /** A length costs its sender nothing, so it reserves only this much, and only for one or two periods. */
    static final int MAX_RESERVED_BYTES = 2 << 20;

    static final long RESERVATION_PERIOD_MS = 1_000;

    /** No limit counts the heap of a request that has not started, so only a small one may queue behind another. */
    static final int MAX_QUEUED_BYTES = 1 << 10;

    private enum State {
        /** No request waits, and no produce is partly read. */
        OPEN,
        /** The next request cannot start until the running ones are answered. */
        AWAITING_TURN,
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

    /** Where the produce that waits goes; null if its first bytes do not tell. */
    private @Nullable ProduceTarget nextTarget;
    /** The partition whose place in the reserve this connection has, until its produces are answered. */
    private @Nullable ProduceTarget placeInReserve;

    private int runningRequests;
    private long runningProduceBytes;
    /** The newest running produce that found a partition above its share. */
    private @Nullable Exchange aboveShare;

    /** What the budget counts for the admitted frame until that has arrived; 0 unless {@code ADMITTED}. */
    private int reservedBytes;

    /** The admitted frame is in memory, so its reservation must not expire. */
    private boolean queued;

    private boolean reservationIsOld;
    private boolean timerSet;
    private boolean closed;

    /** @param adjustReading runs when {@link #isWaiting} has changed, unless {@link #answered} changed it */
    RequestAdmission(RequestBudget budget, int guaranteedBytes, EventLoop loop, Runnable adjustReading) {
        this.budget = budget;
        this.guaranteedBytes = guaranteedBytes;
        this.loop = loop;
        this.adjustReading = adjustReading;
    }

    @Override
    public boolean admits(int frameBytes, short apiKey) {
        return admits(frameBytes, Unpooled.copyShort(apiKey), 0);
    }

    @Override
    public boolean admits(int frameBytes, ByteBuf arrived, int start) {
        if (state != State.OPEN) {
            return !isWaiting();
        }
        boolean produce = arrived.getShort(start) == ApiKey.PRODUCE.number();
        boolean canStart = runningRequests == 0 || (produce && runningProduceBytes > 0);
        if (!canStart && frameBytes > MAX_QUEUED_BYTES) {
            state = State.AWAITING_TURN;
            adjustReading.run();
        } else if (produce) {
            nextBytes = frameBytes;
            if (!admitAtOnce()) {
                nextTarget =
                        ProduceTarget.read(arrived.slice(start, Math.min(frameBytes, arrived.writerIndex() - start)));
                startWaiting();
                adjustReading.run();
            }
        }
        return !isWaiting();
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public void queued() {
        queued = true;
    }

    /** Whether the connection must not read. */
    boolean isWaiting() {
        return state != State.OPEN && state != State.ADMITTED;
    }

    /** A whole frame has arrived. */
    void arrived() {
        if (state == State.ADMITTED) {
            state = State.OPEN;
            releaseReservation();
        }
    }

    /** @param request null if it is large, or its version is unknown */
    void started(Exchange exchange, @Nullable ApiMessage request) {
        runningRequests++;
        budget.take(exchange.keptBytes());
        if (exchange.isProduce()) {
            runningProduceBytes += exchange.frameBytes();
            // The first condition spares a broker that keeps up the look-up of the partitions.
            long share = budget.partitionShare();
            if (budget.used() > share && request != null && exchange.route().heldBytes(request) > share) {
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
        if (exchange.isProduce() && runningProduceBytes == 0) {
            leaveReserve();
        }
        if (state == State.AWAITING_TURN && runningRequests == 0) {
            state = State.OPEN;
        } else if (state == State.AWAITING_RESPONSES && !admitAtOnce()) {
            startWaiting();
        }
    }

    void closed() {
        closed = true;
        state = State.OPEN;
        releaseReservation();
        if (runningProduceBytes == 0) {
            leaveReserve();
        }
    }

    private boolean admitAtOnce() {
        int bytes = Math.min(nextBytes, MAX_RESERVED_BYTES);
        if (runningProduceBytes + nextBytes <= guaranteedBytes) {
            state = State.ADMITTED;
        } else if ((runningRequests == 0 || mayPipeline()) && budget.tryTake(bytes)) {
            reserve(bytes);
        }
        return state == State.ADMITTED;
    }

    private void startWaiting() {
        if (runningRequests > 0) {
            state = State.AWAITING_RESPONSES;
            return;
        }
        state = State.AWAITING_BUDGET;
        int bytes = Math.min(nextBytes, MAX_RESERVED_BYTES);
        ProduceTarget target = nextTarget;
        budget.takeWhenAvailable(
                bytes, target, inReserve -> loop.execute(() -> granted(bytes, inReserve ? target : null)));
    }

    /** A produce behind another kind of request could not start, and would hold its memory for as long as a long poll takes. */
    private boolean mayPipeline() {
        return runningProduceBytes > 0 && aboveShare == null && !budget.isHalfUsed();
    }

    private void leaveReserve() {
        ProduceTarget target = placeInReserve;
        if (target != null) {
            placeInReserve = null;
            budget.leaveReserve(target);
        }
    }

    private void granted(int bytes, @Nullable ProduceTarget place) {
        leaveReserve();
        placeInReserve = place;
        if (closed) {
            budget.give(bytes);
            leaveReserve();
        } else {
            reserve(bytes);
            adjustReading.run();
        }
    }

    private void reserve(int bytes) {
        state = State.ADMITTED;
        reservedBytes = bytes;
        reservationIsOld = false;
        queued = false;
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
        if (queued) {
            return;
        }
        if (reservationIsOld) {
            if (reservedBytes > 0) {
                leaveReserve();
            }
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
