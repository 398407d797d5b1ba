package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.Stopwatch;
import io.flotilla.cli.options.CommandException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** One workload on one system: its progress, its time limit, and the figures that survive its failure. Thread-safe. */
@NullMarked
public final class Step {
    private static final long PROGRESS_MS = 30_000;
    private static final long INTERRUPT_MS = 10_000;

    private final Consumer<String> progress;
    private final int referenceRate;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    /** @param referenceRate records per second that {@link FractionsLoad} divides; 0 has it find this system's highest */
    public Step(Consumer<String> progress, int referenceRate) {
        this.progress = progress;
        this.referenceRate = referenceRate;
    }

    int referenceRate() {
        return referenceRate;
    }

    public void progress(String note) {
        progress.accept(note);
    }

    synchronized void save(String figure, double value) {
        figures.put(figure, value);
    }

    public synchronized void save(Map<String, Double> more) {
        figures.putAll(more);
    }

    /** A copy of the figures saved so far. */
    public synchronized Map<String, Double> figures() {
        return new LinkedHashMap<>(figures);
    }

    /**
     * Runs a measurement on another thread and returns its figures.
     *
     * @throws CommandException if it fails in any way, or overruns {@code bound}, which interrupts it
     */
    public Map<String, Double> run(Duration bound, Callable<Map<String, Double>> measurement) {
        FutureTask<Map<String, Double>> task = new FutureTask<>(measurement);
        Thread thread = new Thread(task, "workload");
        thread.setDaemon(true);
        thread.start();
        Stopwatch stopwatch = new Stopwatch();
        try {
            for (long leftMs = bound.toMillis(); leftMs > 0; leftMs -= PROGRESS_MS) {
                try {
                    return task.get(Math.min(leftMs, PROGRESS_MS), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    progress("running for %.0f s of at most %d".formatted(stopwatch.seconds(), bound.toSeconds()));
                }
            }
            task.cancel(true);
            thread.join(INTERRUPT_MS);
            throw new CommandException("not done within its limit of " + bound.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CommandException known
                    ? known
                    : new CommandException(String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted");
        }
    }
}
