package io.flotilla.sim.workloads;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;
import java.util.random.RandomGenerator;

/**
 * Reads one partition on and on, as part of a consumer. When there is another leader, it asks first whether what it read last is still
 * there (KIP-320): what was committed always is.
 */
public final class PartitionReader {
    private static final long TIMEOUT_MS = 2_500;
    private static final int WAIT_MS = 150;
    /** Transactions come less often than plain batches. */
    private static final int COMMITTED_WAIT_MS = 300;
    /** Of the partition in one answer: about twenty small batches. */
    private static final int MOST_BYTES = 16 << 10;

    private static final long BACKOFF_MS = 80;
    /** How long a reader avoids a broker where it can ask others. */
    private static final long AVOID_MS = 10_000;

    private final SimClient client;
    private final History history;
    private final Directory directory;
    private final Partition partition;
    private final ClientOracle oracle;
    private final Reads reads;
    private final OffsetQuery offsets;
    private final RandomGenerator random;
    /** With each broker. */
    private final Map<Integer, FetchSession> sessions = new TreeMap<>();

    private Consumer<List<Event.Read>> application = records -> {};
    private LongBinaryOperator resetPolicy = (start, end) -> start;
    private long position;
    /** Of the last batch read since it sought, or -1. */
    private int readEpoch;

    /** Of the leader that was asked last whether its log goes on where this reader is. */
    private int validatedEpoch;

    private boolean running;
    /** Counts starts: an answer to a fetch of an earlier run is not read. */
    private int run;

    /** A broker that did not serve a recent fetch, or 0. */
    private int avoided;

    private boolean avoidsRefusingReplicas;

    /** Chooses the broker if the consumer has a rack; null otherwise. */
    private RackRoute route;

    private String trouble = "nothing was answered yet";

    /** Where a reader reads. */
    public enum Reads {
        /** From the leader. */
        LEADER,
        /** From any replica. */
        ANYWHERE,
        /** From any replica, of a topic of which no read is older than its request ({@code follower.read=linearizable}). */
        CURRENT_ANYWHERE,
        /** From any replica, with {@code read_committed}. */
        COMMITTED_ANYWHERE
    }

    public PartitionReader(
            SimClient client,
            History history,
            Directory directory,
            Partition partition,
            ClientOracle oracle,
            Reads reads) {
        this.client = client;
        this.history = history;
        this.directory = directory;
        this.partition = partition;
        this.oracle = oracle;
        this.reads = reads;
        this.offsets = new OffsetQuery(client, directory, isolationLevel());
        this.random = client.process().newGenerator();
    }

    SimClient client() {
        return client;
    }

    /** Sends a rack with each fetch, and lets the brokers choose the replica. */
    void follow(RackRoute rackRoute) {
        route = rackRoute;
    }

    Partition partition() {
        return partition;
    }

    /** Whether the reader's metadata names this leader. */
    boolean knowsLeader(int broker) {
        return directory.leader(partition) == broker;
    }

    boolean readsCommitted() {
        return reads == Reads.COMMITTED_ANYWHERE;
    }

    boolean readsCurrent() {
        return reads == Reads.CURRENT_ANYWHERE;
    }

    private byte isolationLevel() {
        return (byte) (readsCommitted() ? 1 : 0);
    }

    /** Asks for offsets with this reader's isolation level. */
    OffsetQuery offsets() {
        return offsets;
    }

    /** Passes the records of each later fetch to an application. */
    public void deliverTo(Consumer<List<Event.Read>> receiver) {
        application = receiver;
    }

    /** Sets where it continues after OFFSET_OUT_OF_RANGE, given the partition's start and end. The end is -1 if unknown; -1 asks again. */
    public void resetBy(LongBinaryOperator policy) {
        resetPolicy = policy;
    }

    /**
     * From now on, leaves a replica that refuses a fetch, as Kafka's consumer does. Until then the reader returns to it, to catch stale
     * reads, but a replica that lags for good would take most of its time.
     */
    void avoidRefusingReplicas() {
        avoidsRefusingReplicas = true;
    }

    /** The next offset to read. */
    public long position() {
        return position;
    }

    public boolean isRunning() {
        return running;
    }

    public String trouble() {
        return trouble;
    }

    /** Reads from here on. */
    public void start(long offset) {
        running = true;
        run++;
        sessions.clear();
        seek(offset);
        fetch(run);
    }

    public void stop() {
        if (running) {
            running = false;
            history.add(new Event.Unassigned(client.name(), partition));
        }
    }

    private void seek(long offset) {
        position = offset;
        readEpoch = -1;
        history.add(new Event.Positioned(client.name(), partition, offset));
    }

    private void fetch(int of) {
        if (!running || of != run) {
            return;
        }
        if (!directory.knows(partition)) {
            client.after(BACKOFF_MS, () -> fetch(of));
            return;
        }
        int epoch = directory.leaderEpoch(partition);
        if (readEpoch >= 0 && epoch > validatedEpoch && epoch >= readEpoch) {
            validate(of, epoch);
            return;
        }
        FetchRequest.Partition wanted = FetchRequest.Partition.builder()
                .partition(partition.number())
                .currentLeaderEpoch(epoch)
                .fetchOffset(position)
                .partitionMaxBytes(anyPartitionBytes())
                .build();
        int broker = chooseBroker();
        FetchSession session = sessions.computeIfAbsent(broker, id -> new FetchSession(partition));
        FetchRequest.Builder request = FetchRequest.builder()
                .isolationLevel(isolationLevel())
                .rackId(route == null ? "" : route.rack())
                .maxWaitMs(readsCommitted() ? COMMITTED_WAIT_MS : WAIT_MS)
                .minBytes(anyMinBytes())
                .maxBytes(1 << 20);
        long since = history.mark();
        client.call(
                broker,
                session.request(request, directory.topicId(partition.topic()), wanted),
                FetchResponse.class,
                TIMEOUT_MS,
                response -> {
                    if (response == null) {
                        avoid(broker);
                    }
                    if (running && of == run) {
                        answered(broker, session.answer(response), since);
                    }
                });
    }

    private int chooseBroker() {
        if (route != null) {
            return route.next(directory.leader(partition), directory.leaderEpoch(partition));
        }
        return reads == Reads.LEADER ? directory.leader(partition) : directory.anyReplica(partition, avoided);
    }

    private void avoid(int broker) {
        avoided = broker;
        client.after(AVOID_MS, () -> avoided = 0);
    }

    /** A consumer with a rack has a time limit, so it asks for as much as Java's does. */
    private int anyPartitionBytes() {
        if (route != null) {
            return 1 << 20;
        }
        return random.nextBoolean() ? MOST_BYTES : 1 + random.nextInt(MOST_BYTES);
    }

    /** Mostly whatever there is; sometimes more than a fetch may return. */
    private int anyMinBytes() {
        return random.nextInt(4) > 0 ? 1 : random.nextInt(2 * MOST_BYTES);
    }

    private void validate(int of, int epoch) {
        OffsetForLeaderEpochRequest request = OffsetForLeaderEpochRequest.builder()
                .replicaId(-1)
                .topics(List.of(new OffsetForLeaderEpochRequest.Topic(
                        partition.topic(),
                        List.of(OffsetForLeaderEpochRequest.Partition.builder()
                                .partition(partition.number())
                                .currentLeaderEpoch(epoch)
                                .leaderEpoch(readEpoch)
                                .build()))))
                .build();
        int leader = directory.leader(partition);
        client.call(leader, request, OffsetForLeaderEpochResponse.class, TIMEOUT_MS, response -> {
            if (!running || of != run) {
                return;
            }
            OffsetForLeaderEpochResponse.Partition answer = response == null
                    ? null
                    : response.topics().get(0).partitions().get(0);
            if (answer == null || answer.errorCode() != ErrorCode.NONE.code()) {
                retry("it is not known whether the log goes on at " + position);
                return;
            }
            if (answer.endOffset() < position) {
                client.world()
                        .fail(
                                client.name() + " is at " + position + " of " + partition + ", and is told that epoch "
                                        + readEpoch + " ends at " + answer.endOffset(),
                                null);
            }
            validatedEpoch = epoch;
            fetch(of);
        });
    }

    /** @param answer null if there was none */
    private void answered(int broker, FetchResponse.Partition answer, long since) {
        int of = run;
        if (route != null) {
            route.answered(broker, answer);
        }
        if (answer == null) {
            retry("no answer");
            return;
        }
        ErrorCode error = ErrorCode.of(answer.errorCode());
        if (error == ErrorCode.NONE) {
            // A follower that sends the consumer to the leader reports no offsets.
            if (reads == Reads.CURRENT_ANYWHERE && (route == null || answer.highWatermark() >= 0)) {
                history.add(new Event.BoundTold(
                        Event.Source.CURRENT, partition, Event.Bound.HIGH_WATERMARK, answer.highWatermark(), since));
            }
            deliver(answer);
            client.after(1, () -> fetch(of));
        } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            history.add(new Event.Denied(client.name(), partition, position, error.toString(), since));
            reset(of);
        } else {
            if (avoidsRefusingReplicas && error == ErrorCode.NOT_LEADER_OR_FOLLOWER) {
                avoid(broker);
            }
            retry(error.toString());
        }
    }

    private void retry(String why) {
        int of = run;
        trouble = why;
        directory.forget(partition);
        client.after(BACKOFF_MS, () -> fetch(of));
    }

    private void deliver(FetchResponse.Partition answer) {
        List<Event.Read> reads = new ArrayList<>();
        long next = position;
        long end = readsCommitted() ? answer.lastStableOffset() : answer.highWatermark();
        if (answer.records() != null) {
            CommittedBatches committed = new CommittedBatches(answer.abortedTransactions());
            BatchCursor cursor = new BatchCursor().wrap(answer.records());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                oracle.fetched(partition, batch);
                checkShape(batch, next, end);
                if (committed.delivers(batch)) {
                    Records.list(batch, 1 << 20).stream()
                            .filter(record -> record.offset() >= position)
                            .forEach(record -> reads.add(new Event.Read(record.offset(), KeyedRecords.id(record))));
                }
                next = Math.max(next, batch.nextOffset());
                readEpoch = batch.partitionLeaderEpoch();
            }
        }
        if (!reads.isEmpty() || readsCommitted() && next > position) {
            history.add(new Event.Polled(client.name(), partition, reads, next, end));
            application.accept(reads);
        }
        position = next;
    }

    /**
     * Fails the run on a batch that Kafka would not send.
     *
     * @param next the offset after the batches before it in the response, at least the fetch offset
     * @param end the high watermark, or the last stable offset for {@code read_committed}
     */
    private void checkShape(RecordBatch batch, long next, long end) {
        String problem = null;
        if (batch.isRaftEntry()) {
            problem = "a Raft entry";
        } else if (batch.nextOffset() <= next) {
            problem = "a batch that does not advance it";
        } else if (batch.recordCount() == 0 && !isLast(batch)) {
            problem = "an empty batch before another batch";
        } else if (batch.recordCount() == 0 && batch.nextOffset() < end && next == position) {
            problem = "only an empty batch, although the log goes on";
        }
        if (problem != null) {
            client.world()
                    .fail(
                            client.name() + " at " + position + " of " + partition + " got " + problem + ": " + batch,
                            null);
        }
    }

    private static boolean isLast(RecordBatch batch) {
        return batch.position() + batch.sizeInBytes() == batch.buffer().writerIndex();
    }

    private void reset(int of) {
        long since = history.mark();
        offsets.askForEnds(partition, (start, end) -> {
            if (running && of == run) {
                if (start >= 0) {
                    history.add(
                            new Event.BoundTold(Event.Source.CURRENT, partition, Event.Bound.LOG_START, start, since));
                    long offset = resetPolicy.applyAsLong(start, end);
                    if (offset >= 0) {
                        seek(offset);
                    }
                }
                client.after(BACKOFF_MS, () -> fetch(of));
            }
        });
    }
}
