package io.flotilla.broker.coordinator;

import io.flotilla.broker.heap.HeapBudget;
import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.NullMarked;

/** One machine's part of a {@link HeapBudget}, in bytes. Runs on the partition's loop. */
@NullMarked
public final class HeapAccount {
    private final HeapBudget budget;
    private long bytes;

    public HeapAccount(HeapBudget budget) {
        this.budget = budget;
    }

    /**
     * Checks that a new or existing group or transactional id may grow. Counts nothing.
     *
     * @throws CoordinatorException COORDINATOR_NOT_AVAILABLE, which clients retry
     */
    public void require(long growth, boolean isNew) {
        if (!budget.hasRoom(growth, isNew)) {
            throw new CoordinatorException(ErrorCode.COORDINATOR_NOT_AVAILABLE, budget.reportRefusal());
        }
    }

    /** Counts what the machine has stored, or has dropped if negative. */
    public void add(long growth) {
        if (growth != 0) {
            bytes += growth;
            budget.add(growth);
        }
    }

    /** Follows {@link StateMachine#loaded}. */
    public void loaded() {
        budget.loaded();
    }

    /** Frees everything, for {@link StateMachine#unloaded}. */
    public void close() {
        add(-bytes);
    }
}
