package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectIndex;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Downloads chunks before their readers ask for them, on spare connections. A reader's window grows while it keeps up with the downloads
 * and shrinks when they wait for it, so a single fetch downloads little and a slow reader holds little. Lives on the buffer's loop.
 */
final class ReadAhead {
    private static final int GROWTH = 4;

    /** A window may grow to this many chunks per thread, so that one slow request does not idle the other connections. */
    private static final int CHUNKS_PER_THREAD = 2;

    /** A reader keeps up if it reads a chunk within this time of its arrival. */
    private static final long KEEPING_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Nothing more is downloaded for a reader that has not read for this long. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_WINDOWS = 64;

    /**
     * The first chunks of a range.
     *
     * @param fast whether its reader keeps up, and has finished a chunk in time
     */
    private record Window(Origin partition, RemoteRange range, int chunks, boolean fast, long readNanos) {}

    private enum Step {
        STARTED,
        NO_ROOM,
        NOTHING_MISSING
    }

    private final ChunkLoader loader;
    private final ObjectIndexes indexes;
    private final ChunkBuffer buffer;
    private final Downloads downloads;
    private final Clock clock;
    private final int chunkBytes;
    private final int maxChunks;

    /** Each partition's last window while it may miss something, oldest first. */
    private final Map<Origin, Window> windows = new LinkedHashMap<>();

    ReadAhead(
            ChunkLoader loader,
            ObjectIndexes indexes,
            ChunkBuffer buffer,
            Downloads downloads,
            Clock clock,
            int chunkBytes,
            int threads) {
        this.loader = loader;
        this.indexes = indexes;
        this.buffer = buffer;
        this.downloads = downloads;
        this.clock = clock;
        this.chunkBytes = chunkBytes;
        this.maxChunks = CHUNKS_PER_THREAD * threads;
    }

    /**
     * Notes a read of a chunk.
     *
     * @param rest what follows the chunk
     */
    void after(ChunkBuffer.Entry read, boolean toItsEnd, RemoteRange rest) {
        List<RemoteObject> objects = rest.objects();
        if (objects.isEmpty()) {
            return;
        }
        long now = clock.nanoTime();
        boolean late = now - read.arrivedNanos() > KEEPING_UP_NANOS;
        int chunks = read.readAhead();
        if (late) {
            chunks = Math.max(1, chunks / GROWTH);
        } else if (toItsEnd) {
            chunks = Math.min(maxChunks, chunks * GROWTH);
        }
        Origin partition = objects.get(0).origin();
        windows.remove(partition);
        windows.put(partition, new Window(partition, rest, chunks, !late && chunks > 1, now));
        if (windows.size() > MAX_WINDOWS) {
            windows.remove(windows.keySet().iterator().next());
        }
        fill();
    }

    /** Gives each spare connection to the partition that has the fewest. */
    private void fill() {
        long now = clock.nanoTime();
        windows.values().removeIf(window -> now - window.readNanos() > IDLE_NANOS);
        while (!windows.isEmpty() && downloads.hasSpareConnection()) {
            Window next = Collections.min(
                    windows.values(), Comparator.comparingInt(window -> downloads.running(window.partition())));
            Step step = startFirstMissing(next);
            if (step == Step.NO_ROOM && next.fast()) {
                // It keeps its place, or the reader that frees memory would always take it again.
                return;
            } else if (step != Step.STARTED) {
                windows.remove(next.partition(), next);
            }
        }
    }

    private Step startFirstMissing(Window window) {
        RemoteRange range = window.range();
        long left = window.chunks();
        for (RemoteObject object : range.objects()) {
            if (left <= 0) {
                break;
            }
            ObjectIndex index = indexes.getIfPresent(object);
            if (index == null && !downloads.isPending(object)) {
                return follow(loader.loadIndex(object), window);
            } else if (index == null) {
                left -= object.size() / chunkBytes + 1;
                continue;
            }
            long end = Math.min(object.endOffset(), range.toOffset());
            for (long offset = range.fromOffset(); offset < end && left > 0; left--) {
                Chunk chunk = Chunk.at(object, index, offset, chunkBytes);
                if (buffer.get(chunk) == null && !downloads.isPending(chunk)) {
                    return buffer.hasRoomToReadAhead(chunk.bytes(), window.fast())
                            ? follow(loader.load(chunk, window.chunks()), window)
                            : Step.NO_ROOM;
                }
                offset = chunk.endOffset();
            }
        }
        return Step.NOTHING_MISSING;
    }

    private Step follow(CompletableFuture<Void> download, Window window) {
        var _ = download.whenComplete((done, failure) -> {
            if (failure == null) {
                fill();
            } else {
                windows.remove(window.partition());
            }
        });
        return Step.STARTED;
    }
}
