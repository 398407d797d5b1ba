package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.metrics.Counter;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Fills the buffer and the cache of indexes. Each chunk is a request of its own, so it is served as soon as it arrives. Thread-safe. */
final class ChunkLoader {
    private final ObjectReader reader;
    private final ObjectIndexes indexes;
    private final ChunkBuffer buffer;
    private final Downloads downloads;
    private final Counter downloadedBytes;

    ChunkLoader(
            ObjectReader reader,
            ObjectIndexes indexes,
            ChunkBuffer buffer,
            Downloads downloads,
            Counter downloadedBytes) {
        this.reader = reader;
        this.indexes = indexes;
        this.buffer = buffer;
        this.downloads = downloads;
        this.downloadedBytes = downloadedBytes;
    }

    CompletableFuture<Void> loadIndex(RemoteObject object) {
        return downloads.start(object, object, store -> store.call(() -> indexes.get(object)));
    }

    /** @param readAhead see {@link ChunkBuffer.Entry} */
    CompletableFuture<Void> load(Chunk chunk, int readAhead) {
        // Another download of it may have ended after the reader looked.
        return downloads.start(
                chunk.object(),
                chunk,
                store -> buffer.get(chunk) == null
                        ? download(store, chunk, readAhead)
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<?> download(Downloads.Caller store, Chunk chunk, int readAhead) {
        return buffer.reserve(chunk)
                .thenCompose(reserved -> store.call(() -> read(chunk)))
                .whenComplete((bytes, failure) -> {
                    if (failure == null) {
                        buffer.put(chunk, bytes, readAhead);
                    } else {
                        buffer.cancel(chunk);
                    }
                });
    }

    private ByteBuffer read(Chunk chunk) throws IOException {
        ByteBuffer bytes = reader.blocks(chunk.object(), chunk.blocks());
        downloadedBytes.add(bytes.remaining());
        return bytes;
    }
}
