package io.flotilla.sim.workloads;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.index.AbortedSource;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/** Reads what every replica holds in the end, and adds it to the history. */
public final class FinalLogs {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int LOOK_AGAIN_MS = 500;

    private final History history;
    private final SimWorld world;
    private final SimCluster cluster;
    private final BooleanSupplier atRest;
    /** The partitions that are still being read. */
    private final Map<PartitionId, Round> rounds = new LinkedHashMap<>();

    /** Where the metadata log ended when reading began. Its leader may append a snapshot while the replicas are read. */
    private long metadataEnd;

    /** @param atRest whether nothing is damaged, stopped or behind */
    public FinalLogs(History history, SimWorld world, SimCluster cluster, BooleanSupplier atRest) {
        this.history = history;
        this.world = world;
        this.cluster = cluster;
        this.atRest = atRest;
    }

    /** Begins to read; done when {@link #isDone}. */
    public void read() {
        metadataEnd = cluster.broker(1).broker().replicas().metadata().highWatermark();
        read(id -> true);
    }

    private void read(Predicate<PartitionId> wanted) {
        for (SimBroker broker : cluster.all()) {
            for (Replica replica : broker.broker().replicas().all()) {
                if (wanted.test(replica.id())) {
                    rounds.computeIfAbsent(replica.id(), Round::new).expect(replica);
                    new Reading(broker, replica).start();
                }
            }
        }
    }

    /** A damaged replica that could not be repaired in place was copied anew: what it holds then is what counts. */
    private void readReplacement(SimBroker broker, Replica replaced) {
        Replica replica = broker.broker().replicas().get(replaced.id());
        if (replica == replaced) {
            world.fail(replica.name() + " on broker " + broker.id() + " is open, but its log is closed", null);
        } else if (replica != null && atRest.getAsBoolean()) {
            new Reading(broker, replica).start();
        } else {
            world.after(LOOK_AGAIN_MS * SimWorld.MILLIS, () -> readReplacement(broker, replaced));
        }
    }

    /** Each replica rolls its own segments, so a follower may keep entries that its leader has dropped and no longer scrubs. */
    private boolean isBeforeLeadersLog(PartitionId id, long index) {
        return cluster.all().stream()
                .map(broker -> broker.broker().replicas().get(id))
                .anyMatch(replica -> replica != null
                        && replica.isLeading()
                        && index < replica.log().firstIndex());
    }

    public boolean isDone() {
        return rounds.isEmpty();
    }

    /** One read of every replica of a partition. */
    private final class Round {
        private final PartitionId id;
        private final List<Event.ReplicaLog> logs = new ArrayList<>();
        private int replicas;
        private long endAtStart;

        Round(PartitionId id) {
            this.id = id;
        }

        void expect(Replica replica) {
            replicas++;
            endAtStart = Math.max(endAtStart, replica.highWatermark());
        }

        void add(Event.ReplicaLog log) {
            logs.add(log);
            if (logs.size() < replicas) {
                return;
            }
            LongSummaryStatistics ends =
                    logs.stream().mapToLong(Event.ReplicaLog::end).summaryStatistics();
            if (ends.getMin() < ends.getMax() && ends.getMax() > endAtStart) {
                // A coordinator wrote between the reads: the sessions of the stopped clients time out.
                repeatAtRest();
            } else {
                logs.forEach(history::add);
                rounds.remove(id);
            }
        }

        private void repeatAtRest() {
            world.after(LOOK_AGAIN_MS * SimWorld.MILLIS, () -> {
                if (atRest.getAsBoolean()) {
                    rounds.remove(id);
                    read(id::equals);
                } else {
                    repeatAtRest();
                }
            });
        }
    }

    private final class Reading {
        private final SimBroker broker;
        private final Replica replica;
        private final PartitionLog log;
        private final List<Event.Stored> records = new ArrayList<>();
        private final boolean ofClients;
        private final boolean isCompacted;

        Reading(SimBroker broker, Replica replica) {
            this.broker = broker;
            this.replica = replica;
            this.log = replica.log();
            this.ofClients = !replica.name().startsWith("__");
            this.isCompacted = replica.config().compact() && !replica.id().equals(PartitionId.METADATA);
        }

        void start() {
            replica.loop().execute(() -> readFrom(log.firstIndex()));
        }

        private void readFrom(long from) {
            // Some may have been deleted meanwhile.
            long index = Math.max(from, log.firstIndex());
            if (index > log.committedIndex()) {
                finish();
                return;
            }
            log.readEntries(index, log.committedIndex(), CHUNK_BYTES).whenComplete((result, failure) -> {
                if (result instanceof ReadResult.Batches batches) {
                    addAndContinue(batches, index);
                } else if (result instanceof ReadResult.Damaged damaged) {
                    // The scrub must find it unaided, unless it is out of the scrub's range.
                    if (isBeforeLeadersLog(replica.id(), index)) {
                        replica.damaged(damaged.damage());
                    }
                    replica.loop().schedule(() -> readFrom(index), LOOK_AGAIN_MS);
                } else if (result instanceof ReadResult.OutOfRange && index < log.firstIndex()) {
                    readFrom(index);
                } else if (result instanceof ReadResult.Closed) {
                    world.after(0, () -> readReplacement(broker, replica));
                } else {
                    world.fail(
                            replica.name() + " on broker " + broker.id() + " cannot be read at index " + index + ": "
                                    + result,
                            failure);
                }
            });
        }

        private void addAndContinue(ReadResult.Batches batches, long index) {
            List<Event.Stored> read = new ArrayList<>();
            try {
                add(batches.bytes(), log.abortedTransactions(0, Long.MAX_VALUE), read);
            } catch (IOException e) {
                // The log rebuilds the file of aborted transactions meanwhile.
                replica.loop().schedule(() -> readFrom(index), LOOK_AGAIN_MS);
                return;
            } finally {
                batches.bytes().release();
            }
            records.addAll(read);
            readFrom(batches.lastIndex() + 1);
        }

        private void add(ByteBuf bytes, AbortedSource aborted, List<Event.Stored> to) throws IOException {
            BatchCursor cursor = new BatchCursor().wrap(bytes);
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                if (!batch.isRaftEntry()) {
                    long checksum = checksum(batch);
                    Event.Visibility visibility = visibility(batch, aborted);
                    Records.list(batch, CHUNK_BYTES)
                            .forEach(record -> to.add(stored(record, batch, checksum, visibility)));
                }
            }
        }

        private Event.Stored stored(Record record, RecordBatch batch, long checksum, Event.Visibility visibility) {
            String id = ofClients && !batch.isControl() ? KeyedRecords.id(record) : null;
            int term = batch.partitionLeaderEpoch();
            return isCompacted
                    ? new Event.Stored(
                            record.offset(),
                            term,
                            id,
                            record.timestamp() * 31 + Objects.hash(record.value(), record.headers()),
                            ByteBufUtil.hexDump(record.key()),
                            record.value() == null || batch.isControl(),
                            visibility)
                    : new Event.Stored(record.offset(), term, id, checksum, null, false, visibility);
        }

        /** By the state that fetches go by. Compaction can change it, so it counts only in the turn that completes the read. */
        private Event.Visibility visibility(RecordBatch batch, AbortedSource ranges) throws IOException {
            if (batch.baseOffset() >= log.lastStableOffset()) {
                return Event.Visibility.UNSTABLE;
            }
            boolean aborted = batch.isTransactional()
                    && !batch.isControl()
                    && ranges.between(batch.baseOffset(), batch.nextOffset()).stream()
                            .anyMatch(range -> range.producerId() == batch.producerId());
            return aborted ? Event.Visibility.ABORTED : Event.Visibility.VISIBLE;
        }

        private static long checksum(RecordBatch batch) {
            CRC32C crc = new CRC32C();
            ByteBuffer bytes = batch.buffer().nioBuffer(batch.position(), batch.sizeInBytes());
            crc.update(bytes);
            return crc.getValue();
        }

        /** Takes the records below the local start from the objects that this replica's manifest names. */
        private void addRemoteRecords() {
            long localStart = log.localStartOffset();
            List<Event.Stored> remote = new ArrayList<>();
            for (RemoteObject object : log.manifest().from(log.logStartOffset())) {
                byte[] bytes = cluster.objectStore().objects().get(object.key());
                int dataBytes = bytes.length - object.indexBytes();
                try {
                    ObjectIndex index = ObjectIndex.decode(
                            object.key(),
                            ByteBuffer.wrap(bytes, dataBytes, object.indexBytes())
                                    .slice());
                    add(Unpooled.wrappedBuffer(bytes, 0, dataBytes), index::abortedBetween, remote);
                } catch (IOException e) {
                    world.fail("object " + object.key() + " is corrupt", e);
                }
            }
            remote.removeIf(record -> record.offset() >= localStart);
            records.removeIf(record -> record.offset() < localStart);
            records.addAll(0, remote);
        }

        private void finish() {
            addRemoteRecords();
            long limit = replica.id().equals(PartitionId.METADATA) ? metadataEnd : Long.MAX_VALUE;
            long end = Math.min(limit, log.offsetAfter(log.committedIndex()));
            long start = Math.min(limit, log.logStartOffset());
            int dash = replica.name().lastIndexOf('-');
            Partition partition = new Partition(
                    replica.name().substring(0, dash), replica.id().partition());
            rounds.get(replica.id())
                    .add(new Event.ReplicaLog(
                            "broker " + broker.id(),
                            partition,
                            start,
                            end,
                            records.stream()
                                    .filter(record -> record.offset() >= start && record.offset() < limit)
                                    .toList()));
        }
    }
}
