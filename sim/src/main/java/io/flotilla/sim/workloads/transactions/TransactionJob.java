package io.flotilla.sim.workloads.transactions;

import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What one instance of a transactional application writes in its transactions. On its client's loop. */
@NullMarked
public interface TransactionJob {
    /** Returns to the committed state, after a start or an abort. */
    default void recover(Runnable ready) {
        ready.run();
    }

    /** Whether it wants another transaction now; {@code concluded} once a transaction has committed since the faults ended. */
    boolean hasWork(boolean concluded);

    /** Writes the current transaction; {@code concluding} once the faults are over. */
    void write(TransactionalProducer producer, boolean concluding, long deliveryTimeoutMs, Consumer<Status> done);

    /** Whether the application needs a new epoch as soon as a delayed v1 request could break its next transaction. */
    default boolean avoidsExposure() {
        return false;
    }

    /** Describes the work that is left, or returns null. */
    default @Nullable String unfinished() {
        return null;
    }

    default void close() {}
}
