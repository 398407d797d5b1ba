package io.flotilla.sim.mirror;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.workloads.CommittedBatches;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Fetches from any replica at both isolation levels, and compares each response with the partition's {@link Ledger}. In the end it reads
 * every replica from its start to its end.
 */
public final class Reader implements Workload {
    private static final int TIMEOUT_MS = 3_000;
    private static final int RETRY_MS = 100;

    private record Cursor(int broker, PartitionId id, boolean committed) {}

    private final Site site;
    private final CopyOracle oracle;
    private final SimClient client;
    private final RandomGenerator random;

    /** The final reads that are under way, each with its last trouble. */
    private final Map<Cursor, String> sweeps = new LinkedHashMap<>();

    private boolean concluding;

    public Reader(Site site, CopyOracle oracle) {
        this.site = site;
        this.oracle = oracle;
        this.client = site.newClient("reader");
        this.random = client.process().newGenerator();
    }

    /** Reads near the end more often than elsewhere. */
    @Override
    public void start() {
        if (concluding) {
            return;
        }
        client.after(random.nextInt(20, 150), this::start);
        List<Site.Hosted> replicas = site.replicas();
        if (!replicas.isEmpty()) {
            Site.Hosted hosted = replicas.get(random.nextInt(replicas.size()));
            Replica replica = hosted.replica();
            long back = random.nextLong(random.nextInt(4) == 0 ? replica.highWatermark() + 1 : 10);
            long from = Math.max(replica.logStartOffset(), replica.highWatermark() - back);
            fetch(
                    new Cursor(hosted.broker(), replica.id(), random.nextBoolean()),
                    oracle.track(replica),
                    from,
                    next -> {});
        }
    }

    @Override
    public void conclude() {
        concluding = true;
        for (Site.Hosted hosted : site.replicas()) {
            for (boolean committed : List.of(false, true)) {
                Cursor cursor = new Cursor(hosted.broker(), hosted.replica().id(), committed);
                sweeps.put(cursor, "it has not begun");
                client.after(0, () -> sweep(cursor, oracle.track(hosted.replica()), 0));
            }
        }
    }

    private void sweep(Cursor cursor, Track track, long position) {
        SimBroker broker = site.cluster().broker(cursor.broker());
        Replica replica = broker.isRunning() ? broker.broker().replicas().get(cursor.id()) : null;
        long from = Math.max(position, replica == null ? Long.MAX_VALUE : replica.logStartOffset());
        if (from >= track.ledger().end) {
            sweeps.remove(cursor);
            return;
        }
        sweeps.put(cursor, track + " on " + broker.name() + " at offset " + from + " of " + track.ledger().end);
        fetch(cursor, track, from, next -> client.after(next > from ? 0 : RETRY_MS, () -> sweep(cursor, track, next)));
    }

    private void fetch(Cursor cursor, Track track, long from, LongConsumer then) {
        FetchRequest request = FetchRequest.builder()
                .isolationLevel((byte) (cursor.committed() ? 1 : 0))
                .maxBytes(1 << 20)
                .topics(List.of(FetchRequest.Topic.builder()
                        .topicId(track.id.topicId())
                        .partitions(List.of(FetchRequest.Partition.builder()
                                .partition(track.id.partition())
                                .fetchOffset(from)
                                .partitionMaxBytes(concluding ? 1 << 20 : 4_096)
                                .build()))
                        .build()))
                .build();
        client.call(cursor.broker(), request, FetchResponse.class, TIMEOUT_MS, response -> {
            FetchResponse.Partition fetched = PlainRequests.fetched(response);
            then.accept(
                    fetched == null || fetched.records() == null
                            ? from
                            : check(track, cursor.committed(), from, fetched));
        });
    }

    /** Returns the next offset to fetch. */
    private long check(Track track, boolean committed, long from, FetchResponse.Partition fetched) {
        Ledger ledger = track.ledger();
        CommittedBatches filter = new CommittedBatches(fetched.abortedTransactions());
        Set<Long> delivered = new HashSet<>();
        long next = from;
        BatchCursor batches = new BatchCursor().wrap(Objects.requireNonNull(fetched.records()));
        while (batches.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = batches.batch();
            next = Math.max(next, batch.nextOffset());
            for (Stored record : !committed || filter.delivers(batch) ? Stored.of(batch) : List.<Stored>of()) {
                delivered.add(record.offset());
                if (!record.equals(ledger.at(record.offset()))) {
                    oracle.fail(track, "delivers " + record + " in place of " + ledger.at(record.offset()));
                } else if (committed
                        && record.offset() >= from
                        && ledger.outcome(record.offset()) != Ledger.Outcome.COMMITTED) {
                    oracle.fail(
                            track,
                            "delivers " + record + " as committed, but it is " + ledger.outcome(record.offset()));
                }
            }
        }
        for (Stored record : ledger.between(from, next)) {
            boolean hidden =
                    committed && (record.isMarker() || ledger.outcome(record.offset()) == Ledger.Outcome.ABORTED);
            if (!delivered.contains(record.offset()) && !hidden && !ledger.mayLack(record)) {
                oracle.fail(track, "has lost " + record + (committed ? " for read_committed" : ""));
            }
        }
        return next;
    }

    @Override
    public @Nullable String unfinished() {
        return sweeps.isEmpty()
                ? null
                : client.name() + " still reads " + sweeps.values().iterator().next();
    }
}
