package io.flotilla.log.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects tasks for several event loops, and hands each loop its share as one task. A loop runs them in the order in which they were
 * added, and one that throws does not keep the others from running. Not thread-safe; reusable after {@link #post}.
 */
public final class TaskBatch {
    /** A larger share goes in several tasks, so that the loop serves its sockets in between. */
    static final int MAX_TASKS = 256;

    /** In the order of their first tasks. There are few loops, so a search beats a map. */
    private final List<Share> shares = new ArrayList<>(0);

    public void add(Executor loop, Runnable task) {
        Share share = shareOf(loop);
        share.tasks.add(task);
        share.isUrgent = true;
    }

    /** Adds a task that wakes its loop only if that waits for it; see {@link LazyExecutor#submit}. */
    public void add(Executor loop, Runnable task, BooleanSupplier awaited) {
        Share share = shareOf(loop);
        share.tasks.add(task);
        share.awaited.add(awaited);
    }

    /** Hands over all that was added. */
    public void post() {
        try {
            for (int i = 0; i < shares.size(); i++) {
                Share share = shares.get(i);
                LazyExecutor.submit(share.loop, share, share);
            }
        } finally {
            shares.clear();
        }
    }

    @SuppressWarnings("ReferenceEquality") // a loop is its identity
    private Share shareOf(Executor loop) {
        for (int i = shares.size() - 1; i >= 0; i--) {
            Share share = shares.get(i);
            if (share.loop == loop) {
                if (share.tasks.size() < MAX_TASKS) {
                    return share;
                }
                break;
            }
        }
        Share share = new Share(loop);
        shares.add(share);
        return share;
    }

    private static final class Share implements Runnable, BooleanSupplier {
        final Executor loop;
        final List<Runnable> tasks = new ArrayList<>(2);
        final List<BooleanSupplier> awaited = new ArrayList<>(0);
        boolean isUrgent;

        Share(Executor loop) {
            this.loop = loop;
        }

        /** Whether the loop waits for any of the tasks. */
        @Override
        public boolean getAsBoolean() {
            for (int i = 0; i < awaited.size(); i++) {
                if (awaited.get(i).getAsBoolean()) {
                    return true;
                }
            }
            return isUrgent;
        }

        @Override
        public void run() {
            @Nullable Throwable first = null;
            for (int i = 0; i < tasks.size(); i++) {
                try {
                    tasks.get(i).run();
                } catch (RuntimeException | Error e) {
                    first = first == null ? e : first;
                }
            }
            if (first instanceof RuntimeException e) {
                throw e;
            } else if (first instanceof Error e) {
                throw e;
            }
        }
    }
}
