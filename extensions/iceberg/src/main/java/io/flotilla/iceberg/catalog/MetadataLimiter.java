package io.flotilla.iceberg.catalog;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Limits how much table metadata all threads together parse at once. Each load and commit returns all of a table's snapshots. Thread-safe. */
final class MetadataLimiter {
    private final int maxBytes;
    private final Semaphore freeBytes;
    private final Map<String, Integer> bytesByTable = new ConcurrentHashMap<>();

    MetadataLimiter(long maxBytes) {
        this.maxBytes = (int) Math.min(maxBytes, Integer.MAX_VALUE);
        this.freeBytes = new Semaphore(this.maxBytes, true);
    }

    /** Sets the size that later calls for the table count. A table above the limit runs alone. */
    void setSize(String table, long bytes) {
        bytesByTable.put(table, (int) Math.min(bytes, maxBytes));
    }

    /** Waits until the table fits, and makes the request. A table of unknown size counts half the limit. */
    <T> T call(String table, Supplier<T> request) {
        int bytes = bytesByTable.getOrDefault(table, maxBytes / 2);
        freeBytes.acquireUninterruptibly(bytes);
        try {
            return request.get();
        } finally {
            freeBytes.release(bytes);
        }
    }
}
