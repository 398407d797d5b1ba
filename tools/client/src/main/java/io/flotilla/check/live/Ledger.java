package io.flotilla.check.live;

import io.flotilla.check.Partition;
import io.flotilla.check.Violation.Kind;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * What one partition's only writer has sent, and what its readers have found. The writer offers the next records only once the earlier
 * ones are acknowledged, so every gap that a reader meets is a loss. Thread-safe.
 */
public final class Ledger {
    private static final int MAX_FAILED_TRANSACTIONS = 1_000;

    private final Partition partition;
    /** Guards the collections here, and the state of all readings. */
    private final ReentrantLock lock = new ReentrantLock();
    /** The latest that were aborted against the writer's plan. Records of a forgotten one count as duplicates. */
    private final TreeSet<Long> failedTransactions = new TreeSet<>();

    private final Set<Reading> open = new LinkedHashSet<>();
    /** The largest finding of each kind among closed readings. */
    private final Map<Kind, Finding> closed = new EnumMap<>(Kind.class);
    /** Never below {@link #acknowledged}. Only the writer changes the two. */
    private volatile long offered;

    private volatile long acknowledged;

    public Ledger(Partition partition) {
        this.partition = partition;
    }

    public Partition partition() {
        return partition;
    }

    /** Readers may get the sequences below {@code end} from now on. Call it before sending a batch, or a transaction's commit. */
    public void offer(long end) {
        if (end > offered) {
            offered = end;
        }
    }

    /** Readers must get the sequences below {@code end}, which were offered. */
    public void acknowledge(long end) {
        acknowledged = end;
    }

    /** No reader may get this transaction's records. The writer sends their sequences again. */
    public void fail(long transaction) {
        update(() -> {
            failedTransactions.add(transaction);
            if (failedTransactions.size() > MAX_FAILED_TRANSACTIONS) {
                failedTransactions.pollFirst();
            }
        });
    }

    /** The number of acknowledged records, which is also the writer's next sequence. */
    public long acknowledged() {
        return acknowledged;
    }

    boolean wasOffered(Stamp stamp) {
        return stamp.sequence() < offered;
    }

    boolean wasAborted(Stamp stamp) {
        return query(() -> stamp.doomed() || failedTransactions.contains(stamp.transaction()));
    }

    /**
     * Starts to follow a {@code read_committed} reader from the partition's first offset.
     *
     * @param reader its name in findings
     * @param mayRepeat whether it may get offsets again, as a group does after a rebalance
     */
    public Reading open(String reader, boolean mayRepeat) {
        return query(() -> {
            Reading reading = new Reading(this, reader, mayRepeat);
            open.add(reading);
            return reading;
        });
    }

    void close(Reading reading) {
        update(() -> {
            if (open.remove(reading)) {
                keepLargest(closed, reading);
            }
        });
    }

    /** Returns one finding per kind, from the reader that saw most of it. All readers see the same lost record, and it counts once. */
    public List<Finding> findings() {
        return query(() -> {
            Map<Kind, Finding> largest = new EnumMap<>(closed);
            open.forEach(reading -> keepLargest(largest, reading));
            return List.copyOf(largest.values());
        });
    }

    <T> T query(Supplier<T> question) {
        lock.lock();
        try {
            return question.get();
        } finally {
            lock.unlock();
        }
    }

    void update(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }

    /** Later readers win a tie: the final ones see what the log holds, not how it changed. */
    private static void keepLargest(Map<Kind, Finding> largest, Reading reading) {
        for (Finding finding : reading.findings()) {
            largest.merge(finding.kind(), finding, (old, found) -> found.records() >= old.records() ? found : old);
        }
    }
}
