package io.flotilla.log.fs;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Runs independent disk operations at the same time, because a disk commits concurrent syncs together. The caller works too, so
 * everything gets done even if the executor has no free thread.
 */
@NullMarked
public final class ParallelIo<T> {
    private static final int MAX_THREADS = 16;

    /** The operation on one item. */
    @FunctionalInterface
    public interface Operation<T> {
        void run(T item) throws IOException;
    }

    private final List<T> items;
    private final Operation<T> operation;
    private final AtomicInteger taken = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    private ParallelIo(List<T> items, Operation<T> operation) {
        this.items = items;
        this.operation = operation;
    }

    /**
     * Runs the operation on each item, and returns when none is running any more. After a failure no further one starts.
     *
     * @throws ShortageException only if nothing else went wrong: the caller may retry then
     */
    public static <T> void forEach(FileSystem files, List<T> items, Executor executor, Operation<T> operation)
            throws IOException {
        if (items.isEmpty()) {
            return;
        }
        ParallelIo<T> job = new ParallelIo<>(items, operation);
        for (int helpers = Math.min(MAX_THREADS, items.size()) - 1; helpers > 0; helpers--) {
            executor.execute(job::work);
        }
        job.work();
        files.join(job.done);
        job.rethrow();
    }

    private void work() {
        for (int next = taken.getAndIncrement(); next < items.size(); next = taken.getAndIncrement()) {
            try {
                if (failures.isEmpty()) {
                    operation.run(items.get(next));
                }
            } catch (IOException | RuntimeException | Error e) {
                failures.add(e);
            }
            if (ended.incrementAndGet() == items.size()) {
                done.complete(null);
            }
        }
    }

    private void rethrow() throws IOException {
        Throwable worst = failures.stream()
                .filter(failure -> !(failure instanceof ShortageException))
                .findFirst()
                .orElse(failures.peek());
        if (worst instanceof IOException e) {
            throw e;
        } else if (worst instanceof RuntimeException e) {
            throw e;
        } else if (worst instanceof Error e) {
            throw e;
        }
    }
}
