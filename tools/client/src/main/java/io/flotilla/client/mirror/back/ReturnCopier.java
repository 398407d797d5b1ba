package io.flotilla.client.mirror.back;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the open partitions in short rounds, so that none waits for another's backlog. For one thread. */
final class ReturnCopier {
    /** How long a round writes before the partitions that have run dry get their next fetch. */
    private static final Duration ROUND = Duration.ofMillis(100);

    /** Above this, a round writes all that it can, however long that takes. */
    private static final long MAX_BUFFERED_BYTES = 32 << 20;

    /** One partition's fetches, in the order of their offsets. */
    private static final class Lane {
        private @Nullable PendingWrites writing;
        private @Nullable PendingWrites next;

        /** Must end before {@link #next} is written. */
        private @Nullable CompletableFuture<Runnable> comparison;
    }

    private final ClusterView here;
    private final ReturnCatalog catalog;
    private final ReturnChecks checks;
    private final ReturnReader reader;
    private final WriteLease lease;
    private final KafkaAppender appender;
    private final MirrorReturn.Listener listener;
    private final Map<ReturnPartition, Lane> lanes = new HashMap<>();

    /** The offsets written in all, and that count when nothing last remained. */
    private long written;

    private long writtenWhenCurrent;

    ReturnCopier(
            ClusterView here,
            ReturnCatalog catalog,
            ReturnChecks checks,
            WriteLease lease,
            KafkaAppender appender,
            MirrorReturn.Listener listener) {
        this.here = here;
        this.catalog = catalog;
        this.checks = checks;
        this.reader = new ReturnReader(here);
        this.lease = lease;
        this.appender = appender;
        this.listener = listener;
    }

    /** Returns how many offsets Kafka has confirmed to this command. */
    long written() {
        return written;
    }

    /** Returns the offset up to which the copier may write without another claim. */
    long claimedTo(ReturnPartition partition) {
        Lane lane = lanes.get(partition);
        return partition.isOpen() && lane != null && lane.writing != null ? lane.writing.end() : partition.position;
    }

    /** Copies each open partition up to the last stable offset that it has now. Returns false if the time was too short. */
    boolean catchUp(Duration limit) {
        long startNanos = System.nanoTime();
        lease.renewIfDue();
        here.stableEnds(catalog.matching(ReturnPartition::isOpen)).forEach((partition, end) -> partition.end = end);
        while (round()) {
            long remaining = catalog.matching(any -> true).stream()
                    .mapToLong(ReturnPartition::remaining)
                    .sum();
            long done = written - writtenWhenCurrent;
            if (remaining > 0) {
                listener.progress(
                        (double) done / (done + remaining), "copying, " + Amounts.count(remaining, "offset") + " left");
            }
            if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) > 0) {
                return false;
            }
        }
        writtenWhenCurrent = written;
        return true;
    }

    /** Returns false if nothing was left to do. */
    private boolean round() {
        List<ReturnPartition> open = catalog.matching(ReturnPartition::isOpen);
        lanes.keySet().retainAll(Set.copyOf(open));
        List<PendingWrites> unclaimed = new ArrayList<>();
        List<PendingWrites> writing = new ArrayList<>();
        List<PendingWrites> wanted = new ArrayList<>();
        for (ReturnPartition partition : open) {
            Lane lane = lanes.computeIfAbsent(partition, first -> new Lane());
            if (lane.writing == null || lane.writing.writes.isEmpty()) {
                lane.writing = takeNext(lane);
                Stream.ofNullable(lane.writing).forEach(unclaimed::add);
            }
            Stream.ofNullable(lane.writing).forEach(writing::add);
            long offset = lane.writing == null ? partition.position : lane.writing.end();
            if (lane.next == null && offset < partition.end && partition.isOpen()) {
                lane.next = new PendingWrites(partition, offset);
                wanted.add(lane.next);
            }
        }
        if (writing.isEmpty() && wanted.isEmpty()) {
            boolean isComparing = lanes.values().stream().anyMatch(lane -> lane.comparison != null);
            if (isComparing) {
                lease.renewIfDue();
                KafkaClient.pause(ROUND.toMillis());
            }
            return isComparing;
        }
        boolean drains = bufferedBytes() > MAX_BUFFERED_BYTES;
        // If the response cannot hold all, the long backlogs wait.
        wanted.sort(Comparator.comparingLong(each -> each.partition.remaining()));
        reader.readDuring(wanted, () -> write(unclaimed, writing, drains));
        return true;
    }

    /** Returns the writes that follow those that Kafka has, or null if there are none yet. */
    private @Nullable PendingWrites takeNext(Lane lane) {
        PendingWrites next = lane.next;
        if (next == null) {
            return null;
        }
        ReturnPartition partition = next.partition;
        if (next.hasCompactedGap() && next.end() > partition.tombstonesCheckedTo) {
            partition.tombstonesCheckedTo = Math.max(partition.end, next.end());
            lane.comparison = checks.verifyInBackground(partition);
        }
        if (lane.comparison != null) {
            if (!lane.comparison.isDone()) {
                return null;
            }
            lane.comparison.join().run();
            lane.comparison = null;
        }
        lane.next = null;
        next.reportFailure();
        partition.skipPurged(next.purgedTo());
        return partition.isOpen() && !next.writes.isEmpty() ? next : null;
    }

    private long bufferedBytes() {
        return lanes.values().stream()
                .flatMap(lane -> Stream.concat(Stream.ofNullable(lane.writing), Stream.ofNullable(lane.next)))
                .mapToLong(PendingWrites::fetchedBytes)
                .sum();
    }

    private void write(List<PendingWrites> unclaimed, List<PendingWrites> writing, boolean drains) {
        if (!unclaimed.isEmpty()) {
            appender.checkEnds(catalog.matching(ReturnPartition::isOpen));
            lease.renewIfDue();
            checks.claim(unclaimed.stream()
                    .filter(each -> each.partition.isOpen())
                    .collect(Collectors.toMap(each -> each.partition, PendingWrites::end)));
        }
        long before = positions(writing);
        long startNanos = System.nanoTime();
        boolean goesOn = true;
        while (goesOn) {
            goesOn = appender.step(writing) && (drains || System.nanoTime() - startNanos < ROUND.toNanos());
        }
        written += positions(writing) - before;
    }

    private static long positions(List<PendingWrites> pending) {
        return pending.stream().mapToLong(each -> each.partition.position).sum();
    }
}
