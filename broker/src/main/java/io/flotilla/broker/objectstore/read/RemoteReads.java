package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectReader;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A broker's reads from the object store. Thread-safe; no method blocks. */
public final class RemoteReads {
    /** Large enough that a request costs little beside its bytes. */
    private static final int MAX_CHUNK_BYTES = 2 << 20;

    /** Read-ahead gets half of them, which should keep its connections busy. */
    private static final int MIN_CHUNKS_IN_BUFFER = 32;

    private static final long MAX_INDEX_CACHE_BYTES = 16 << 20;

    /** No pool counts the indexes, so on a small heap they get at most the heap divided by this. */
    private static final int HEAP_PER_INDEX_CACHE = 32;

    private final EventLoop loop;
    private final ByteBufAllocator allocator;
    private final RemoteReadMetrics metrics;
    private final ObjectIndexes indexes;
    private final ChunkBuffer buffer;
    private final StoreHealth health;
    private final Downloads downloads;
    private final ChunkLoader loader;
    private final ReadAhead readAhead;
    private final RemoteTimeSearch search;
    private final TransferRate rate;
    private final int chunkBytes;

    private RemoteReads(ObjectStore store, BrokerConfig config, Environment environment, RemoteReadMetrics metrics) {
        Scheduler scheduler = environment.scheduler();
        MemoryPool memory = environment.memory().pool(Pool.REMOTE_READS);
        boolean isConfigured = config.explicit(RemoteStorageProperties.READ_BUFFER_BYTES) != null;
        long bufferBytes = Math.min(
                config.get(RemoteStorageProperties.READ_BUFFER_BYTES),
                isConfigured ? Long.MAX_VALUE : memory.maxBytes());
        this.loop = scheduler.loop(scheduler.loops() - 1);
        this.allocator = environment.allocator();
        this.metrics = metrics;
        int threads = config.get(RemoteStorageProperties.READER_THREADS);
        this.chunkBytes = (int) Math.min(MAX_CHUNK_BYTES, bufferBytes / MIN_CHUNKS_IN_BUFFER);
        ObjectReader reader = new ObjectReader(store);
        long indexBytes =
                Math.min(MAX_INDEX_CACHE_BYTES, environment.memory().sizeBytes(Pool.Area.HEAP) / HEAP_PER_INDEX_CACHE);
        this.indexes = new ObjectIndexes(reader, indexBytes, environment.clock(), metrics.downloadedBytes());
        memory.setLimit(bufferBytes);
        this.buffer = new ChunkBuffer(
                memory,
                isConfigured ? () -> Long.MAX_VALUE : environment.memory()::unusedHeapBytes,
                loop,
                environment.clock());
        this.rate = new TransferRate(environment.clock());
        rate.set(config.get(RemoteStorageProperties.FETCH_RATE));
        this.health = new StoreHealth(environment.clock());
        this.downloads = new Downloads(
                scheduler.pool("remote-read", Connections.threadsFor(threads)),
                new Connections(threads, loop),
                loop,
                config.get(RemoteStorageProperties.READ_TIMEOUT_MS),
                metrics,
                health,
                new LogThrottle(environment.clock()));
        this.loader = new ChunkLoader(reader, indexes, buffer, downloads, metrics.downloadedBytes());
        this.readAhead = new ReadAhead(loader, indexes, buffer, downloads, environment.clock(), chunkBytes, threads);
        this.search = new RemoteTimeSearch(reader, indexes, metrics.downloadedBytes());
        metrics.pending().follow(downloads::pending);
        metrics.bufferBytes().follow(buffer::usedBytes);
    }

    /** Returns null if the broker has no object store. It has the metrics in any case. */
    public static @Nullable RemoteReads of(BrokerConfig config, Environment environment, Metrics metrics) {
        RemoteReadMetrics registered = RemoteReadMetrics.in(metrics);
        ObjectStore store = environment.objectStore();
        return store == null ? null : new RemoteReads(store, config, environment, registered);
    }

    /** Changes {@code remote.log.manager.fetch.max.bytes.per.second}. One thread at a time. */
    public void setRate(long bytesPerSecond) {
        rate.set(bytesPerSecond);
    }

    public StoreHealth health() {
        return health;
    }

    /**
     * Reads batches as a consumer gets them, from the one that holds the range's first offset, as far as they are in memory.
     *
     * @param limitOffset where the reader's view of the log ends; not below the range's end
     * @param atLeastOne return the first batch even if it is larger than {@code maxBytes}
     * @return {@code Tiered}, {@code Downloading} or {@code StoreUnavailable}
     */
    public ReadResult read(RemoteRange range, long limitOffset, int maxBytes, boolean atLeastOne) {
        if (rate.isExceeded()) {
            return new ReadResult.Downloading(rate.pause(loop));
        }
        RemoteSelection selection = new RemoteSelection(range.fromOffset(), limitOffset, maxBytes, atLeastOne);
        ObjectIndex previous = null;
        while (!selection.isFull() && selection.nextOffset() < range.toOffset()) {
            RemoteObject object = range.manifest().find(selection.nextOffset()).orElse(null);
            if (object == null) {
                return new ReadResult.StoreUnavailable();
            }
            ObjectIndex index = indexes.getIfPresent(object);
            if (previous != null
                    && index != null
                    && previous.endOffset() == object.baseOffset()
                    && !previous.isContinuedBy(index)) {
                break;
            }
            previous = index;
            Chunk chunk = index == null ? null : Chunk.at(object, index, selection.nextOffset(), chunkBytes);
            ChunkBuffer.Entry entry = chunk == null ? null : buffer.get(chunk);
            if (index != null && chunk != null && entry != null) {
                selection.take(chunk, entry.bytes(), index);
                boolean passed = selection.nextOffset() >= Math.min(chunk.endOffset(), range.toOffset());
                loop.execute(() -> {
                    buffer.used(chunk, passed);
                    readAhead.after(
                            entry, passed, new RemoteRange(range.manifest(), chunk.endOffset(), range.toOffset()));
                });
            } else if (selection.nextOffset() > range.fromOffset()) {
                break;
            } else {
                CompletableFuture<Void> download = chunk == null ? loader.loadIndex(object) : loader.load(chunk, 1);
                return download.isCompletedExceptionally()
                        ? new ReadResult.StoreUnavailable()
                        : new ReadResult.Downloading(download);
            }
        }
        rate.record(selection.bytes());
        metrics.servedBytes().add(selection.bytes());
        return selection.toResult(allocator);
    }

    /** Finds the range's first record with this timestamp or a later one. Completes on any thread; fails if the store does. */
    public CompletableFuture<RecordPosition> findByTimestamp(RemoteRange range, long timestamp) {
        return needsStore(range, timestamp)
                ? search(range, () -> search.first(range, timestamp))
                : CompletableFuture.completedFuture(RecordPosition.NONE);
    }

    /** Finds the first record with the largest timestamp, among the range and a local one. Completes like {@link #findByTimestamp}. */
    public CompletableFuture<RecordPosition> findMaxTimestamp(RemoteRange range, RecordPosition local) {
        return needsStore(range, local.timestamp())
                ? search(range, () -> search.max(range, local))
                : CompletableFuture.completedFuture(local);
    }

    /** A search for a recent time must not queue behind downloads from a store that hangs. */
    private static boolean needsStore(RemoteRange range, long timestamp) {
        return range.objects().stream().anyMatch(object -> object.maxTimestamp() >= timestamp);
    }

    private CompletableFuture<RecordPosition> search(RemoteRange range, Downloads.Call<RecordPosition> call) {
        CompletableFuture<RecordPosition> found = new CompletableFuture<>();
        return downloads
                .start(range.objects().get(0), found, store -> store.call(call).thenAccept(found::complete))
                .thenCompose(done -> found);
    }
}
