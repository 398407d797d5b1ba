package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.Cordon;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.LogRules;
import io.flotilla.log.dir.KafkaData;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogDirectoryException;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log directories of a broker ({@code log.dirs}): which of them work, and in which of them a new replica is to lie. One that
 * cannot be opened because its disk fails, or that fails later, takes only its own replicas with it. Thread-safe, except
 * {@link #place}.
 */
public final class LogDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);
    /** The log of the cluster metadata. */
    static final LogId METADATA = LogId.METADATA;

    /**
     * What a replica is taken to need although it does not use it yet, in bytes, for as long: most replicas begin empty, and
     * thousands of them may be made before the first one grows.
     */
    private static final long PROMISED_BYTES = 256L << 20;

    private static final long PROMISED_NANOS = 3_600_000_000_000L;
    /** Wishes where replicas are to lie that are not here yet. */
    private static final int MOST_WISHES = 10_000;

    /**
     * A directory that could not be opened.
     *
     * @param why in words
     */
    public record Unusable(Path path, String why) {}

    private record Promise(LogDirectory directory, long untilNanos) {}

    private final List<LogDirectory> opened;
    private final List<Unusable> unusable;
    private final Deque<Promise> promises = new ArrayDeque<>();
    /** How many of the above are in each directory. */
    private final Map<LogDirectory, Integer> promised = new HashMap<>();

    private final Map<PartitionId, LogDirectory> wishes = new ConcurrentHashMap<>();

    /** The directories whose last upkeep has not ended. */
    private final Set<LogDirectory> inUpkeep = ConcurrentHashMap.newKeySet();

    private volatile double ceilingShare = 1;
    private volatile long reserveBytes;
    private volatile Supplier<Cordon> cordon = () -> Cordon.NONE;

    /** @param opened at least one */
    public LogDirectories(List<LogDirectory> opened, List<Unusable> unusable) {
        this.opened = List.copyOf(opened);
        this.unusable = List.copyOf(unusable);
    }

    /**
     * Opens the directories of a broker.
     *
     * @throws LogDirectoryException when one of them must not be used: the message says which, why and what to do
     * @throws TooManyOpenFilesException when this process can open too few files to start
     * @throws IOException when none of them can be used
     */
    public static LogDirectories open(Collection<Path> paths, int nodeId, Environment environment, LogRules rules)
            throws IOException {
        for (Path path : paths) {
            KafkaData.refuse(environment.files(), path);
        }
        List<LogDirectory> opened = new ArrayList<>();
        List<Unusable> unusable = new ArrayList<>();
        try {
            String clusterId = null;
            for (Path path : paths) {
                try {
                    LogDirectory directory = open(path, nodeId, environment, rules);
                    opened.add(directory);
                    clusterId =
                            sameCluster(path, clusterId, directory.identity().clusterId());
                } catch (LogDirectoryException | TooManyOpenFilesException e) {
                    // Of a directory that could not be looked at it must not be told that it has failed.
                    throw e;
                } catch (AccessDeniedException e) {
                    unusable.add(new Unusable(
                            path, e + ". The broker's user must own all its files; after a copy, run `chown -R`"));
                } catch (IOException e) {
                    unusable.add(new Unusable(path, e.toString()));
                }
            }
            LogDirectories directories = new LogDirectories(opened, unusable);
            directories.requireMetadataOnce();
            directories.reportUnusable();
            return directories;
        } catch (IOException | RuntimeException e) {
            opened.forEach(LogDirectory::close);
            throw e;
        }
    }

    /** Whether no broker has used any of these directories. One that cannot be read may have been used. Only reads. */
    public static boolean areUnused(Collection<Path> paths, FileSystem files) {
        try {
            for (Path path : paths) {
                if (files.exists(path.resolve(MetaProperties.FILE))) {
                    return false;
                }
            }
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static LogDirectory open(Path path, int nodeId, Environment environment, LogRules rules)
            throws IOException {
        Optional<MetaProperties> stored = MetaProperties.read(environment.files(), path);
        int format = stored.map(MetaProperties::formatVersion).orElse(1);
        if (format > Feature.FORMAT.highest()) {
            throw new LogDirectoryException("This broker is too old for log directory " + path + ": "
                    + FeatureSupport.shortfall(Feature.FORMAT.title(), format, Feature.FORMAT.highest()));
        }
        String cluster = stored.map(MetaProperties::clusterId).orElse(null);
        return LogDirectory.open(
                new ClusterTimeFiles(environment.files(), environment.clock()),
                path,
                new MetaProperties(cluster, nodeId, environment.random().newUuid()),
                environment.scheduler().newDiskPool(),
                environment.scheduler().newSyncPool(),
                environment.allocator(),
                environment.clock()::nanoTime,
                rules);
    }

    private static String sameCluster(Path path, String cluster, String found) throws LogDirectoryException {
        if (cluster != null && found != null && !cluster.equals(found)) {
            throw new LogDirectoryException(path + " belongs to cluster " + found
                    + ", another log directory to cluster " + cluster + ": directories were mixed up");
        }
        return found == null ? cluster : found;
    }

    /** The cluster metadata says what is where, so nothing says which of two logs of it counts, or where a missing one is. */
    private void requireMetadataOnce() throws IOException {
        List<LogDirectory> holding =
                opened.stream().filter(LogDirectories::holdsMetadata).toList();
        if (holding.size() > 1) {
            throw new LogDirectoryException("The log of the cluster metadata is in " + paths(holding)
                    + ". Only the newest one counts" + newestMetadata(holding));
        }
        if (!unusable.isEmpty() && holding.isEmpty()) {
            throw new IOException(
                    describeUnusable() + ". The log of the cluster metadata may be there. Repair or mount it; or"
                            + " take it out of log.dirs, and this broker learns the metadata from the others");
        }
    }

    /** Which of several logs of the cluster metadata is the newest, as far as the journals tell, and what to do with the others. */
    private static String newestMetadata(List<LogDirectory> holding) {
        // A full disk has no journal yet.
        boolean canTell = holding.stream().noneMatch(directory -> directory.journal() == null);
        Comparator<LogDirectory> byAge = Comparator.comparingInt((LogDirectory directory) ->
                        directory.journal().load(METADATA.group()).term())
                .thenComparingLong(directory -> directory.journal().committed(METADATA.group()));
        List<LogDirectory> oldestFirst =
                canTell ? holding.stream().sorted(byAge).toList() : holding;
        int last = holding.size() - 1;
        if (!canTell || byAge.compare(oldestFirst.get(last - 1), oldestFirst.get(last)) == 0) {
            return ", and the broker cannot tell which that is: move the others out of their directories";
        }
        return ", which is that in %s: move %s out of %s"
                .formatted(oldestFirst.get(last).path(), METADATA.directoryName(), paths(oldestFirst.subList(0, last)));
    }

    private static String paths(List<LogDirectory> directories) {
        return directories.stream()
                .map(directory -> directory.path().toString())
                .collect(Collectors.joining(" and "));
    }

    /** Whether the log of the cluster metadata was there when they were opened. */
    public boolean holdMetadata() {
        return opened.stream().anyMatch(LogDirectories::holdsMetadata);
    }

    /** Whether there was a log of the cluster metadata, and is none now. */
    public boolean haveLostMetadata() {
        return haveLost(METADATA);
    }

    private static boolean holdsMetadata(LogDirectory directory) {
        return directory.logs().contains(METADATA);
    }

    private String describeUnusable() {
        return unusable.stream()
                .map(directory -> "Log directory " + directory.path() + " cannot be used: " + directory.why())
                .collect(Collectors.joining("; "));
    }

    private void reportUnusable() {
        if (!unusable.isEmpty()) {
            LOG.error(
                    "{}. This broker starts without it: it re-replicates the affected partitions from other brokers"
                            + " into its other directories. Repair or mount it and restart, or take it out of log.dirs",
                    describeUnusable());
        }
    }

    /** The cluster that the directories belong to, or null when none of them knows. */
    public String clusterId() {
        return firstKnown(MetaProperties::clusterId);
    }

    /** That cluster's founding id, or null. A directory stores one before it knows the cluster's id. */
    public String foundingId() {
        String cluster = clusterId();
        return firstKnown(stored -> Objects.equals(stored.clusterId(), cluster) ? stored.foundingId() : null);
    }

    private String firstKnown(Function<MetaProperties, String> part) {
        return opened.stream()
                .map(directory -> part.apply(directory.identity()))
                .filter(id -> id != null)
                .findFirst()
                .orElse(null);
    }

    /** All that were opened when the broker started, whether they work or not, in the order of {@code log.dirs}. */
    public List<LogDirectory> opened() {
        return opened;
    }

    /** Those that work. */
    public Stream<LogDirectory> working() {
        return opened.stream().filter(directory -> directory.failure() == null);
    }

    /** How many do not work. */
    public long failed() {
        return broken().size();
    }

    /** Those that do not work, whether they could not be opened or failed later. */
    public List<Path> broken() {
        List<Path> paths = new ArrayList<>();
        unusable.forEach(directory -> paths.add(directory.path()));
        opened.stream().filter(directory -> directory.failure() != null).forEach(failed -> paths.add(failed.path()));
        return paths;
    }

    /** The ids of those that work, in order. */
    public List<UUID> workingIds() {
        return working()
                .map(directory -> directory.identity().directoryId())
                .sorted()
                .toList();
    }

    /** The directory with this path, or null. */
    public LogDirectory at(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        return opened.stream()
                .filter(directory ->
                        directory.path().toAbsolutePath().normalize().equals(absolute))
                .findFirst()
                .orElse(null);
    }

    /** Whether there is such a directory, though it could not be opened. */
    public boolean isUnusable(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        return unusable.stream()
                .anyMatch(directory ->
                        directory.path().toAbsolutePath().normalize().equals(absolute));
    }

    /** The logs in those that work. */
    public List<LogId> logs() {
        return working().flatMap(directory -> directory.logs().list().stream()).toList();
    }

    /** The working directory that has a log, or null. */
    public LogDirectory holding(LogId id) {
        return working()
                .filter(directory -> directory.logs().contains(id))
                .findFirst()
                .orElse(null);
    }

    /** The metadata offset before which a working directory may have held logs that a rollback removed, or -1. */
    long rolledBackUntil() {
        return working()
                .mapToLong(directory -> directory.counter().lostUntil())
                .max()
                .orElse(-1);
    }

    /** Whether a log was in a working directory and is in none now. */
    boolean haveLost(LogId id) {
        return lastHolding(id) != null;
    }

    /** A working directory that has had a log which is in none now, or null. */
    LogDirectory lastHolding(LogId id) {
        return holding(id) != null
                ? null
                // The journal is null on a full disk.
                : working()
                        .filter(directory -> directory.journal() != null
                                && !directory.journal().load(id.group()).equals(HardState.NONE))
                        .findFirst()
                        .orElse(null);
    }

    /** A replica that may come here is to lie in this directory. */
    public void wish(PartitionId id, LogDirectory directory) {
        if (wishes.size() < MOST_WISHES || wishes.containsKey(id)) {
            wishes.put(id, directory);
        }
    }

    /**
     * Where a replica that is not here yet is to lie: as somebody wished, else where most bytes are free when each replica made
     * lately has grown to what is promised to it. A cordoned directory is the last choice. On one loop.
     *
     * @return null if no directory works
     */
    public LogDirectory place(PartitionId id, long nowNanos) {
        while (!promises.isEmpty() && promises.peek().untilNanos() - nowNanos <= 0) {
            promised.merge(promises.remove().directory(), -1, Integer::sum);
        }
        LogDirectory wished = wishes.remove(id);
        // Lost metadata returns to the directory that remembers its votes.
        boolean granted =
                wished != null && wished.failure() == null && (id.equals(PartitionId.METADATA) || !isCordoned(wished));
        LogDirectory chosen = granted ? wished : roomiest();
        if (chosen != null) {
            promises.add(new Promise(chosen, nowNanos + PROMISED_NANOS));
            promised.merge(chosen, 1, Integer::sum);
        }
        return chosen;
    }

    /** Makes {@link #place} avoid the directories whose disks are fuller than this. */
    public void setCeilingPercent(int percent) {
        ceilingShare = percent / 100.0;
    }

    /** How much of a disk of this size must stay free, so that it neither refuses records nor exceeds the ceiling. */
    public long keptFreeBytes(long totalBytes) {
        return Math.max(reserveBytes, (long) (totalBytes * (1 - ceilingShare)));
    }

    /** Sets the source of the current {@code cordoned.log.dirs}. Any thread may call it. */
    public void followCordon(Supplier<Cordon> current) {
        cordon = current;
    }

    public boolean isCordoned(LogDirectory directory) {
        return cordon.get().covers(directory.path());
    }

    private LogDirectory roomiest() {
        Comparator<LogDirectory> most = Comparator.comparing((LogDirectory directory) -> !isCordoned(directory))
                .thenComparing(directory -> !directory.isShortOfSpace())
                .thenComparing(directory -> directory.usedShare() <= ceilingShare)
                .thenComparing(
                        directory -> directory.lastFreeSpace() - promised.getOrDefault(directory, 0) * PROMISED_BYTES);
        // The first of equals.
        return working().reduce((a, b) -> most.compare(b, a) > 0 ? b : a).orElse(null);
    }

    /** Notes in the journals how far logs are committed. To be called about every second. Does not block. */
    public void markCommitted() {
        working().forEach(LogDirectory::markCommitted);
    }

    /** Notices which disks hang. To be called every second, on one loop. Does not block. */
    public void watch() {
        working().forEach(LogDirectory::watch);
    }

    /**
     * Checks the free space of each directory, and records the cluster's format version where it is missing. To be called about every
     * second. Does not block: each directory uses its own threads, so one that hangs delays no other.
     *
     * @param minFreeBytes {@code log.dir.min.free.bytes}
     */
    public void startUpkeep(long minFreeBytes, int formatVersion) {
        reserveBytes = minFreeBytes;
        for (LogDirectory directory : opened) {
            if (inUpkeep.add(directory)) {
                directory.blocking().execute(() -> {
                    try {
                        upkeep(directory, minFreeBytes);
                        raiseFormat(directory, formatVersion);
                    } finally {
                        inUpkeep.remove(directory);
                    }
                });
            }
        }
    }

    /** Checks the free space of each directory on the caller's thread. */
    public void upkeep(long minFreeBytes) {
        opened.forEach(directory -> upkeep(directory, minFreeBytes));
    }

    private static void upkeep(LogDirectory directory, long minFreeBytes) {
        try {
            directory.upkeep(minFreeBytes);
        } catch (ShortageException e) {
            LOG.debug("{} is not usable yet", directory.path(), e);
        } catch (IOException e) {
            directory.fail("failed to check its free space", e);
        }
    }

    private static void raiseFormat(LogDirectory directory, int formatVersion) {
        try {
            if (directory.failure() == null) {
                directory.raiseFormat(formatVersion);
            }
        } catch (ShortageException e) {
            LOG.debug("Cannot record the format version in {} yet", directory.path(), e);
        } catch (IOException e) {
            directory.fail("the format version cannot be written", e);
        }
    }

    /** The process is to end, and does not wait for room on full disks. Does not block. */
    public void leaveWhatFindsNoRoom() {
        working().forEach(LogDirectory::leaveWhatFindsNoRoom);
    }

    /** Closes all, after their logs were closed. Completes on any thread. */
    public CompletableFuture<Void> close() {
        return CompletableFuture.allOf(opened.stream().map(LogDirectory::close).toArray(CompletableFuture[]::new));
    }

    /** Whether the disk of any directory takes names that differ only in case for one. Any thread. */
    public boolean ignoreCase() {
        return working().anyMatch(directory -> directory.logs().ignoresCase());
    }
}
