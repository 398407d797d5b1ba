package io.flotilla.console.records;

import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Lets searches and downloads use only half of the console's workers, so that other pages never wait for them. Thread-safe. */
final class SearchSlots {
    static final int SLOTS = 2;

    private final Semaphore free = new Semaphore(SLOTS);

    /** Runs a step, or answers at once that the browser should ask again: waiting here would occupy a worker too. */
    <T> T run(Supplier<T> step, Supplier<T> whenBusy) {
        if (!free.tryAcquire()) {
            return whenBusy.get();
        }
        try {
            return step.get();
        } finally {
            free.release();
        }
    }
}
