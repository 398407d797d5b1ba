package io.flotilla.broker.fitness;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the log directories that are full, hang, or are much slower than the peers' disks. Asks the peers only while a disk delays writes. */
public final class DiskCheck implements FitnessCheck {
    private static final double SATURATED_SHARE = 0.7;
    private static final int SPARE_PERCENT = 50;
    private static final int SPEED_FACTOR = 2;

    private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double BUSY_SHARE = 0.5;
    private static final int SYNC_FACTOR = 5;

    private final Supplier<Stream<LogDirectory>> directories;
    private final Fitness fitness;
    private final PeerDisks peerDisks;

    /** @param directories this broker's working ones; called on any thread */
    public DiskCheck(Supplier<Stream<LogDirectory>> directories, Fitness fitness, PeerDisks peerDisks) {
        this.directories = directories;
        this.fitness = fitness;
        this.peerDisks = peerDisks;
    }

    @Override
    public CompletableFuture<List<Problem>> observe() {
        boolean strained =
                directories.get().map(LogDirectory::load).anyMatch(load -> isSaturated(load) || hasSlowSyncs(load));
        List<Integer> asked = strained ? fitness.linkedPeers() : List.of();
        return FitnessMonitor.concat(asked.stream()
                        .map(peer -> peerDisks.describe(peer, List.of()))
                        .toList())
                .thenApply(disks -> directories
                        .get()
                        .flatMap(directory -> problems(directory, disks).stream())
                        .toList());
    }

    private static List<Problem> problems(LogDirectory directory, List<LogDir> peers) {
        List<Problem> problems = new ArrayList<>();
        if (directory.isShortOfSpace()) {
            problems.add(Problem.of(Reason.DISK_FULL, directory, "is short of space"));
        }
        if (directory.isHanging()) {
            problems.add(Problem.of(Reason.DISK_HANGING, directory, "hangs"));
        }
        DiskLoad load = directory.load();
        if (isSlowerThanMost(load, peers)) {
            problems.add(Problem.of(
                    Reason.DISK_SLOW,
                    directory,
                    "is much slower than the other brokers' disks: it writes about " + load.bytesPerSecond() / 1_000
                            + " kB/s, and a sync takes " + TimeUnit.NANOSECONDS.toMillis(load.syncNanos()) + " ms"));
        }
        return problems;
    }

    static boolean isSlowerThanMost(DiskLoad load, List<LogDir> peers) {
        // Older releases and unused disks report no speed.
        List<LogDir> measured =
                peers.stream().filter(peer -> peer.bytesPerSecond() > 0).toList();
        return measured.stream().filter(peer -> isMuchFaster(peer, load)).count() > measured.size() / 2;
    }

    private static boolean isMuchFaster(LogDir peer, DiskLoad load) {
        boolean writesFaster = isSaturated(load) && peer.bytesPerSecond() >= SPEED_FACTOR * load.bytesPerSecond();
        boolean syncsFaster = hasSlowSyncs(load) && SYNC_FACTOR * peer.syncNanos() <= load.syncNanos();
        return peer.saturatedPercent() < SPARE_PERCENT && (writesFaster || syncsFaster);
    }

    private static boolean isSaturated(DiskLoad load) {
        return load.saturatedShare() >= SATURATED_SHARE;
    }

    private static boolean hasSlowSyncs(DiskLoad load) {
        return load.syncNanos() >= SLOW_SYNC_NANOS && load.busyShare() >= BUSY_SHARE;
    }
}
