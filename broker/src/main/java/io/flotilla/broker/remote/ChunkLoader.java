package io.flotilla.broker.remote;

import io.flotilla.broker.metrics.Counter;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.Block;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Fills the buffer and the cache of indexes, on demand and ahead of readers. Only {@link #readAhead} must run on the buffer's loop. */
final class ChunkLoader {
    /** In chunks. Read-ahead starts with one and doubles while a reader goes on, so a single fetch downloads little. */
    private static final int MAX_READ_AHEAD = 16;

    /** With more downloads than this the store is behind, and read-ahead would delay those who wait. */
    private static final int MAX_PENDING = 64;

    private final ObjectReader reader;
    private final ObjectIndexes indexes;
    private final ChunkBuffer buffer;
    private final Downloads downloads;
    private final int chunkBytes;
    private final Counter downloadedBytes;

    ChunkLoader(
            ObjectReader reader,
            ObjectIndexes indexes,
            ChunkBuffer buffer,
            Downloads downloads,
            int chunkBytes,
            Counter downloadedBytes) {
        this.reader = reader;
        this.indexes = indexes;
        this.buffer = buffer;
        this.downloads = downloads;
        this.chunkBytes = chunkBytes;
        this.downloadedBytes = downloadedBytes;
    }

    CompletableFuture<Void> loadIndex(RemoteObject object) {
        return downloads.start(object, store -> store.call(() -> indexes.get(object)));
    }

    /** Downloads a chunk that a reader waits for. */
    CompletableFuture<Void> load(Chunk chunk) {
        // Another download of it may have ended after the reader looked.
        return downloads.start(
                chunk,
                store -> buffer.get(chunk) == null
                        ? download(store, List.of(chunk), 1)
                        : CompletableFuture.completedFuture(null));
    }

    /** Downloads what is missing of the first {@code window} chunks of a range. A missing index counts as a chunk. */
    void readAhead(RemoteRange range, int window) {
        int left = window;
        for (RemoteObject object : range.objects()) {
            if (left == 0 || downloads.pending() >= MAX_PENDING) {
                return;
            }
            ObjectIndex index = indexes.getIfPresent(object);
            if (index == null) {
                var unused = loadIndex(object);
                left--;
            } else {
                List<Chunk> chunks = new ArrayList<>();
                long end = Math.min(object.endOffset(), range.toOffset());
                for (long offset = range.fromOffset(); offset < end && left > 0; left--) {
                    Chunk chunk = Chunk.at(object, index, offset, chunkBytes);
                    chunks.add(chunk);
                    offset = chunk.endOffset();
                }
                loadMissing(chunks, range, window);
            }
        }
    }

    /** Waits until half the window is missing, if the reader can: a few large requests cost a store much less than many small ones. */
    private void loadMissing(List<Chunk> chunks, RemoteRange range, int window) {
        List<Chunk> run = new ArrayList<>();
        long bytes = 0;
        for (Chunk chunk : chunks) {
            if (isMissing(chunk) && buffer.hasRoomToReadAhead(bytes + chunk.bytes())) {
                run.add(chunk);
                bytes += chunk.bytes();
            } else if (isMissing(chunk) || !run.isEmpty()) {
                break;
            }
        }
        if (run.isEmpty()) {
            return;
        }
        Chunk first = run.get(0);
        boolean neededNext = first.blocks().get(0).baseOffset() <= range.fromOffset();
        boolean complete =
                run.get(run.size() - 1).endOffset() >= Math.min(first.object().endOffset(), range.toOffset());
        if (neededNext || complete || 2 * run.size() >= window) {
            downloads.startAll(run, store -> download(store, run, Math.min(MAX_READ_AHEAD, 2 * window)));
        }
    }

    private boolean isMissing(Chunk chunk) {
        return buffer.get(chunk) == null && !downloads.isPending(chunk);
    }

    /** Gets consecutive chunks with one request. */
    private CompletableFuture<?> download(Downloads.Caller store, List<Chunk> run, int readAhead) {
        return CompletableFuture.allOf(run.stream().map(buffer::reserve).toArray(CompletableFuture<?>[]::new))
                .thenCompose(reserved -> store.call(() -> read(run)))
                .whenComplete((contents, failure) -> {
                    for (int i = 0; i < run.size(); i++) {
                        if (failure == null) {
                            buffer.put(run.get(i), new ChunkBuffer.Entry(contents.get(i), readAhead));
                        } else {
                            buffer.cancel(run.get(i));
                        }
                    }
                });
    }

    private List<ByteBuffer> read(List<Chunk> run) throws IOException {
        List<Block> blocks =
                run.stream().flatMap(chunk -> chunk.blocks().stream()).toList();
        ByteBuffer all = reader.blocks(run.get(0).object(), blocks);
        downloadedBytes.add(all.remaining());
        if (run.size() == 1) {
            return List.of(all);
        }
        // Copies, because one slice would keep the memory of all.
        List<ByteBuffer> contents = new ArrayList<>();
        for (Chunk chunk : run) {
            byte[] copy = new byte[chunk.bytes()];
            all.get(copy);
            contents.add(ByteBuffer.wrap(copy));
        }
        return contents;
    }
}
