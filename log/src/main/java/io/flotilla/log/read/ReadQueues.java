package io.flotilla.log.read;

import io.flotilla.log.concurrent.LimitedExecutor;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs one directory's file reads, with a queue for each {@link ReadKind}. A queue runs its reads in order of arrival. A fetch has one
 * read in a queue at a time, and that read's prefetch, so consumers take turns. Thread-safe.
 */
@NullMarked
public final class ReadQueues {
    /** The threads that the queues take when all are busy. With fewer, the kinds would wait for each other in the pool. */
    public static final int THREADS =
            Stream.of(ReadKind.values()).mapToInt(ReadKind::slots).sum();

    private final Map<ReadKind, Executor> queues = new EnumMap<>(ReadKind.class);

    public ReadQueues(Executor pool) {
        for (ReadKind kind : ReadKind.values()) {
            queues.put(kind, new LimitedExecutor(pool, kind.slots()));
        }
    }

    public void execute(ReadKind kind, Runnable read) {
        Objects.requireNonNull(queues.get(kind)).execute(read);
    }
}
