package io.flotilla.broker.coordinator;

import java.util.function.IntSupplier;

/** Makes an empty machine for a leadership that begins. */
@FunctionalInterface
public interface MachineFactory<S extends StateMachine> {
    /**
     * @param term of the leadership
     * @param timers belong to this machine alone, and are gone when it is
     * @param maxBatchBytes how large a batch may be at the moment, which the records of one command must fit
     */
    S create(int term, Timers timers, IntSupplier maxBatchBytes);
}
