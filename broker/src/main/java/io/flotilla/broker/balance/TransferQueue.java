package io.flotilla.broker.balance;

import io.flotilla.broker.balance.plan.Plan.Transfer;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.leaders.LeaderTransfer;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out leadership transfers, a few at a time. One that fails is left to the next plan. On one loop. */
@NullMarked
public final class TransferQueue {
    private static final Logger LOG = LoggerFactory.getLogger(TransferQueue.class);

    /** Between the end of a transfer and the start of the next one in its place: clients find the new leader meanwhile. */
    private static final long PAUSE_MS = 50;

    private final EventLoop loop;
    private final LeaderTransfer transfer;
    private final int concurrent;
    private final Counter transferred;
    private final Queue<Transfer> waiting = new ArrayDeque<>();
    private int workers;
    private int planned;
    private int succeeded;

    /** @param transferred counts the transfers that succeed */
    public TransferQueue(EventLoop loop, LeaderTransfer transfer, int concurrent, Counter transferred) {
        this.loop = loop;
        this.transfer = transfer;
        this.concurrent = concurrent;
        this.transferred = transferred;
    }

    /** Starts these transfers, unless earlier ones are still running; returns whether it did. */
    boolean offer(List<Transfer> transfers) {
        if (workers > 0) {
            return false;
        }
        waiting.addAll(transfers);
        planned = transfers.size();
        succeeded = 0;
        workers = Math.min(concurrent, planned);
        for (int i = workers; i > 0; i--) {
            next();
        }
        return true;
    }

    /** Drops the transfers that have not started. */
    void clear() {
        waiting.clear();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A transfer never fails exceptionally.
    private void next() {
        Transfer next = waiting.poll();
        if (next != null) {
            String reason = "the balancer asked for it (" + next.reason().label() + ")";
            transfer.transfer(next.id(), next.partition().leader(), next.to(), reason)
                    .thenAcceptAsync(result -> ended(next, result), loop);
        } else if (--workers == 0 && succeeded > 0) {
            LOG.info("The balancer transferred {} of {} planned leaderships", succeeded, planned);
        }
    }

    private void ended(Transfer ended, ErrorCode result) {
        if (result == ErrorCode.NONE) {
            succeeded++;
            transferred.increment();
        } else {
            LOG.debug(
                    "{} stays with broker {}: {}", ended.id(), ended.partition().leader(), result);
        }
        loop.schedule(this::next, PAUSE_MS);
    }
}
