package io.flotilla.broker.lifecycle;

import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Visits the partitions of some topics on an event loop, a slice at a time, so that the loop serves its sockets in between. It makes
 * several rounds over the same topics, and ends one before it begins the next. Used on that loop only.
 */
@NullMarked
final class PartitionWalk {
    /** Partitions and topics that one task visits. Few, because a visit takes milliseconds before the JIT has compiled it. */
    static final int SLICE = 32;

    /** What a round does with one topic: {@code step} gets the numbers from 0 to {@code partitions - 1}. */
    record Visit(int partitions, IntConsumer step) {
        static final Visit NONE = new Visit(0, partition -> {});
    }

    private final Executor loop;
    private final List<UUID> topics;
    private final Iterator<Function<UUID, Visit>> rounds;
    private final Runnable afterSlice;
    private final Runnable done;
    private Function<UUID, Visit> round;
    private int nextTopic;
    private Visit visit = Visit.NONE;
    private int nextPartition;
    private boolean cancelled;

    /**
     * @param rounds at least one; each is called when a topic's turn comes
     * @param done runs after the last slice, unless the walk is cancelled
     */
    PartitionWalk(
            Executor loop, List<UUID> topics, List<Function<UUID, Visit>> rounds, Runnable afterSlice, Runnable done) {
        this.loop = loop;
        this.topics = topics;
        this.rounds = rounds.iterator();
        this.round = this.rounds.next();
        this.afterSlice = afterSlice;
        this.done = done;
    }

    /** Runs a slice now, and the others as tasks. A step that throws ends only its slice. */
    void run() {
        if (cancelled) {
            return;
        }
        boolean hasMore = true;
        try {
            for (int steps = 0; hasMore && steps < SLICE; steps++) {
                hasMore = step();
            }
        } finally {
            afterSlice.run();
            if (hasMore) {
                loop.execute(this::run);
            }
        }
        if (!hasMore) {
            done.run();
        }
    }

    void cancel() {
        cancelled = true;
    }

    private boolean step() {
        if (nextPartition < visit.partitions()) {
            visit.step().accept(nextPartition++);
        } else if (nextTopic < topics.size()) {
            visit = Visit.NONE;
            nextPartition = 0;
            visit = round.apply(topics.get(nextTopic++));
        } else if (rounds.hasNext()) {
            round = rounds.next();
            nextTopic = 0;
        } else {
            return false;
        }
        return true;
    }
}
