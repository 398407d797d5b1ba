package io.flotilla.broker.features.partitions;

import io.flotilla.broker.api.admin.LogDirs;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.logdir.ReplicaMoves;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.upkeep.Slices;
import io.flotilla.log.dir.DirectoryView;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.wire.frame.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Describes this broker's log directories from the replicas that are open and those on the move. Thread-safe. */
final class BrokerLogDirs implements LogDirs {
    private final Replicas replicas;
    private final ReplicaMoves moves;
    private final Predicate<LogDirectory> isSlow;
    private final Executor blocking;
    private final Map<LogDirectory, Long> lastTotals = new ConcurrentHashMap<>();

    BrokerLogDirs(Replicas replicas, ReplicaMoves moves, Predicate<LogDirectory> isSlow, Executor blocking) {
        this.isSlow = isSlow;
        this.replicas = replicas;
        this.moves = moves;
        this.blocking = blocking;
    }

    /** A replica, or the copy of one, and where it lies. */
    private record Placed(DirectoryView directory, ReplicaSize size) {}

    @Override
    public CompletableFuture<List<LogDir>> describe(Set<PartitionId> partitions) {
        return Slices.collect(replicas(partitions), ReplicaView::loop, BrokerLogDirs::placed)
                .thenCombine(moves.futures(), (sizes, futures) -> {
                    List<Placed> placed = new ArrayList<>(sizes);
                    futures.stream()
                            .filter(future -> partitions == null || partitions.contains(future.id()))
                            .forEach(future -> placed.add(future(future)));
                    return placed;
                })
                .thenApplyAsync(this::describe, blocking);
    }

    private static Placed placed(ReplicaView replica) {
        long lag = Math.max(0, replica.highWatermark() - replica.logEndOffset());
        return new Placed(
                replica.directory(),
                new ReplicaSize(replica.id(), replica.stored().sizeInBytes(), lag, false));
    }

    /** Brokers ask about single partitions, and often: that is not to cost a look at each replica here. */
    private Collection<? extends ReplicaView> replicas(Set<PartitionId> partitions) {
        return partitions == null
                ? replicas.all()
                : partitions.stream()
                        .map(replicas::get)
                        .filter(Objects::nonNull)
                        .toList();
    }

    private Placed future(ReplicaMoves.Future future) {
        ReplicaView replica = replicas.get(future.id());
        long lag = replica == null ? 0 : replica.highWatermark() - replica.logStartOffset();
        return new Placed(future.directory(), new ReplicaSize(future.id(), future.bytes(), lag, true));
    }

    @Override
    public long keptFreeBytes(long totalBytes) {
        return replicas.directories().keptFreeBytes(totalBytes);
    }

    private List<LogDir> describe(List<Placed> placed) {
        LogDirectories directories = replicas.directories();
        Map<LogDirectory, List<ReplicaSize>> held = new LinkedHashMap<>();
        directories.working().forEach(directory -> held.put(directory, new ArrayList<>()));
        placed.forEach(replica ->
                held.getOrDefault(replica.directory(), new ArrayList<>()).add(replica.size()));
        List<LogDir> described = new ArrayList<>();
        held.forEach((directory, sizes) -> described.add(new LogDir(
                ErrorCode.NONE,
                text(directory.path()),
                totalBytes(directory),
                directory.isHanging() ? 0 : bytesOrUnknown(() -> usableBytes(directory)),
                sizes,
                directory.load(),
                isSlow.test(directory),
                directory.device(),
                directories.isCordoned(directory),
                moves.failures().of(directory))));
        directories
                .broken()
                .forEach(path -> described.add(new LogDir(
                        ErrorCode.KAFKA_STORAGE_ERROR,
                        text(path),
                        LogDir.UNKNOWN_BYTES,
                        LogDir.UNKNOWN_BYTES,
                        List.of(),
                        null,
                        false,
                        0,
                        false,
                        null)));
        return described;
    }

    /** The replicas' sizes include the appends that wait for the disk, so the balancer must not take that space for free. */
    private static long usableBytes(LogDirectory directory) throws IOException {
        long queued = directory.queuedBytes();
        return Math.max(0, directory.freeSpace() - queued);
    }

    /** Each question to a disk that hangs would keep one of the broker's shared threads. */
    private long totalBytes(LogDirectory directory) {
        if (!directory.isHanging() || !lastTotals.containsKey(directory)) {
            lastTotals.put(directory, bytesOrUnknown(directory::totalSpace));
        }
        return lastTotals.getOrDefault(directory, LogDir.UNKNOWN_BYTES);
    }

    private static String text(Path path) {
        return path.toAbsolutePath().toString();
    }

    private static long bytesOrUnknown(Space space) {
        try {
            return space.bytes();
        } catch (IOException e) {
            return LogDir.UNKNOWN_BYTES;
        }
    }

    /** Something a disk is asked. */
    private interface Space {
        long bytes() throws IOException;
    }
}
