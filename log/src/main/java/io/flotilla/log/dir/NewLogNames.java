package io.flotilla.log.dir;

import io.flotilla.log.flush.DirectorySync;
import io.flotilla.log.flush.FlushTarget;
import io.flotilla.log.flush.Flusher;
import io.flotilla.log.flush.Priority;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.model.LogFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/** Makes the names of new logs durable with one sync of the log directory per flush round. Thread-safe. */
@NullMarked
final class NewLogNames extends FlushTarget {
    private record Waiter(CompletableFuture<Void> synced, Executor loop) {}

    private final DirectorySync names;
    private final Flusher flusher;
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    NewLogNames(DirectorySync names, Flusher flusher) {
        this.names = names;
        this.flusher = flusher;
    }

    /** See {@link DirectoryLogs#syncNames}. */
    CompletableFuture<Void> sync(Executor loop) {
        CompletableFuture<Void> synced = new CompletableFuture<>();
        waiters.add(new Waiter(synced, loop));
        // After the loop's queued tasks, which may bring more new logs.
        loop.execute(() -> flusher.markDirty(this));
        return synced;
    }

    @Override
    protected Priority priority() {
        return Priority.VOTES;
    }

    @Override
    protected void flush() throws IOException {
        // A sync that has begun may miss a later name.
        List<Waiter> covered = takeWaiters();
        if (covered.isEmpty()) {
            return;
        }
        try {
            names.sync();
        } catch (IOException | RuntimeException | Error e) {
            waiters.addAll(covered);
            throw e;
        }
        release(covered);
    }

    @Override
    protected void abandon(LogFailure failure) {
        release(takeWaiters());
    }

    private List<Waiter> takeWaiters() {
        List<Waiter> taken = new ArrayList<>();
        for (Waiter waiter = waiters.poll(); waiter != null; waiter = waiters.poll()) {
            taken.add(waiter);
        }
        return taken;
    }

    private static void release(List<Waiter> released) {
        TaskBatch tasks = new TaskBatch();
        for (Waiter waiter : released) {
            tasks.add(waiter.loop(), () -> waiter.synced().complete(null));
        }
        tasks.post();
    }
}
