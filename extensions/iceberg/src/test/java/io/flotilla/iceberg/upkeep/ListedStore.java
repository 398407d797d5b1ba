package io.flotilla.iceberg.upkeep;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** A store in memory with listings and a clock of its own. Iceberg creates the instances, so they share their state. */
public final class ListedStore extends InMemoryFileIO implements SupportsPrefixOperations {
    private static final long serialVersionUID = 1;
    private static final Map<String, FileInfo> FILES = new ConcurrentHashMap<>();
    static final AtomicLong NOW_MS = new AtomicLong();

    /** Runs once, when the next data file is complete. */
    static final AtomicReference<Runnable> AFTER_DATA_FILE = new AtomicReference<>(() -> {});

    @Override
    public void addFile(String location, byte[] contents) {
        super.addFile(location, contents);
        FILES.put(location, new FileInfo(location, contents.length, NOW_MS.incrementAndGet()));
        if (location.endsWith(".parquet")) {
            AFTER_DATA_FILE.getAndSet(() -> {}).run();
        }
    }

    @Override
    public List<FileInfo> listPrefix(String prefix) {
        return FILES.values().stream()
                .filter(file -> file.location().startsWith(prefix) && fileExists(file.location()))
                .toList();
    }

    @Override
    public void deletePrefix(String prefix) {
        throw new UnsupportedOperationException();
    }
}
