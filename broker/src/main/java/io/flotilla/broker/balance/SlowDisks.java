package io.flotilla.broker.balance;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks this broker's log directories as slow or recovered. It asks the other brokers only while a disk here is strained. On one loop. */
@NullMarked
public final class SlowDisks {
    private static final Logger LOG = LoggerFactory.getLogger(SlowDisks.class);

    private final int nodeId;
    private final EventLoop loop;
    private final LogDirectories directories;
    private final ClusterView view;
    private final RoomQuery query;
    private final Map<LogDirectory, SlowDiskVerdict> verdicts = new HashMap<>();

    public SlowDisks(int nodeId, EventLoop loop, LogDirectories directories, ClusterView view, RoomQuery query) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.directories = directories;
        this.view = view;
        this.query = query;
    }

    /** To be called every second. Completes on the loop. */
    CompletableFuture<Void> poll() {
        List<LogDir> peers = new ArrayList<>();
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        if (directories.working().map(LogDirectory::load).anyMatch(SlowDiskVerdict::isStrained)) {
            for (BrokerInfo broker : view.aliveBrokers(view.image())) {
                if (broker.id() != nodeId) {
                    answers.add(query.describe(broker.id(), List.of()).thenAcceptAsync(peers::addAll, loop));
                }
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> directories.working().forEach(directory -> judge(directory, peers)));
    }

    private void judge(LogDirectory directory, List<LogDir> peers) {
        DiskLoad load = directory.load();
        boolean slow = verdicts.computeIfAbsent(directory, any -> new SlowDiskVerdict())
                .update(load, peers);
        if (slow && !directory.isSlow()) {
            LOG.warn(
                    "Log directory {} is much slower than the other brokers' disks: it writes about {} kB/s, and a sync takes {} ms."
                            + " Leadership moves to other brokers until it keeps up. Check the volume's limits and burst credits",
                    directory.path(),
                    load.bytesPerSecond() / 1_000,
                    TimeUnit.NANOSECONDS.toMillis(load.syncNanos()));
        } else if (!slow && directory.isSlow()) {
            LOG.info("Log directory {} is no longer slow, and its replicas may lead again", directory.path());
        }
        directory.setSlow(slow);
    }
}
