package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Repeats a step on a thread of its own. A step that throws is a violation, and the third ends the thread. */
final class Repeater {
    private static final int MAX_FAILURES = 3;

    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param pause between two steps */
    Repeater(Journal journal, String name, Duration pause, Journal.Step step) {
        thread = new Thread(() -> journal.attempt(name, () -> repeat(journal, name, pause, step)), name);
        thread.start();
    }

    private void repeat(Journal journal, String name, Duration pause, Journal.Step step) throws InterruptedException {
        int failures = 0;
        do {
            failures += journal.attempt(name, step) ? 0 : 1;
        } while (failures < MAX_FAILURES && !stopped.await(pause.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Waits for the end of the present step. The caller may then read what the steps have written. */
    void stop() throws InterruptedException {
        stopped.countDown();
        thread.join(Load.PATIENCE.toMillis());
        assertThat(thread.isAlive()).as("%s hangs", thread.getName()).isFalse();
    }
}
