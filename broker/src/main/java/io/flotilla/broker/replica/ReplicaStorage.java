package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.mirror.MirrorCodec;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.LogSnapshot;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.host.DiskSpace;
import io.flotilla.raft.host.GroupStorage;
import io.flotilla.raft.message.ConfigurationCodec;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.MalformedMessageException;
import io.flotilla.raft.message.Purged;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A Raft group's storage on a partition's log and the directory's journal: translates between entries and record batches.
 * Raft's own entries are control batches that take no offset. Used on the replica's loop only.
 */
public final class ReplicaStorage implements GroupStorage {
    /**
     * Ordinary memory, for Raft's own entries. They are few and small, and the group cannot go on without one that it has decided on;
     * memory outside the heap may be used up.
     */
    static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private final int nodeId;
    private final PartitionLog log;
    private final LogDirectory directory;
    private final IntakeBudget intakeBudget;
    private final EventLoop loop;
    private final Clock clock;
    private final ByteBufAllocator allocator;
    private final Supplier<TopicConfig> config;
    private final Consumer<Throwable> failed;
    private final Runnable installed;
    private final Consumer<Damage> onDamage;
    private final BatchCursor cursor = new BatchCursor();

    /** A snapshot being made durable: its last index, and whom to tell. */
    private long installingIndex = -1;

    private InstallCallback installing;

    /**
     * @param failed told when the group must stop
     * @param installed told when a snapshot has replaced the log in memory, before it is durable
     * @param onDamage told of damage that a read found
     */
    public ReplicaStorage(
            int nodeId,
            PartitionLog log,
            LogDirectory directory,
            IntakeBudget intakeBudget,
            Shard shard,
            Supplier<TopicConfig> config,
            Consumer<Throwable> failed,
            Runnable installed,
            Consumer<Damage> onDamage) {
        this.nodeId = nodeId;
        this.log = log;
        this.directory = directory;
        this.intakeBudget = intakeBudget;
        this.loop = shard.loop();
        this.clock = shard.clock();
        this.allocator = shard.allocator();
        this.config = config;
        this.failed = failed;
        this.installed = installed;
        this.onDamage = onDamage;
    }

    /** The log is durable up to this index: completes an installation. */
    void durable(long index) {
        if (installing != null && index >= installingIndex) {
            InstallCallback done = installing;
            installing = null;
            done.installed();
        }
    }

    @Override
    public void persist(HardState state, Runnable persisted) {
        directory
                .journal()
                .save(log.id().group(), new io.flotilla.log.meta.HardState(state.term(), state.votedFor()), loop)
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        // From now on the journal says whether this replica remembers.
                        log.flags().remember();
                        if (!state.isForgetful()) {
                            log.flags().takenIn();
                        }
                        persisted.run();
                    } else {
                        failed.accept(failure);
                    }
                });
    }

    @Override
    public void complete() {
        log.flags().complete();
    }

    @Override
    public void truncateFrom(long index) {
        log.truncateFrom(index);
    }

    @Override
    public void append(EntryRef entry, ByteBuf bytes) {
        long last = log.append(bytes, entry.term(), clock.millis());
        if (last != entry.lastIndex()) {
            throw new IllegalStateException(
                    "log and Raft disagree: entry ends at " + entry.lastIndex() + ", appended up to " + last);
        }
    }

    @Override
    public void appendReceived(List<EntryRef> entries, ByteBuf bytes, boolean awaited) {
        log.appendReplicated(bytes, clock.millis(), awaited);
    }

    @Override
    public long purgedIndex() {
        return log.purges().purgedIndex();
    }

    @Override
    public long cleanedIndex() {
        return log.purges().cleanedIndex();
    }

    /** The metadata counts as compacted, but has no tombstones. */
    @Override
    public boolean hasTombstones() {
        return config.get().compact() && !isMetadata();
    }

    @Override
    public boolean isOutdated() {
        return log.flags().isOutdated();
    }

    @Override
    public boolean hasManifest() {
        return log.manifest().isUsed() || config.get().tiering().uploads();
    }

    @Override
    public boolean isMetadata() {
        return log.id().topicId().equals(PartitionId.METADATA.topicId());
    }

    @Override
    public boolean continueFrom(long index, Purged leader) {
        return log.purges().continueFrom(index, leader.index(), leader.cleanedIndex());
    }

    @Override
    public IntakeBudget intakeBudget() {
        return intakeBudget;
    }

    @Override
    public DiskSpace diskSpace() {
        if (!directory.isShortOfSpace()) {
            return DiskSpace.ENOUGH;
        }
        return directory.hasHalfOfReserve() ? DiskSpace.SHORT : DiskSpace.CRITICAL;
    }

    @Override
    public long committedLogStart() {
        return log.logStartOffset();
    }

    @Override
    public void setCatchingUp(boolean catchingUp) {
        log.setCatchingUp(catchingUp);
    }

    @Override
    public void flush() {
        log.flush();
    }

    @Override
    public void setDurabilityAwaited(boolean awaited) {
        log.setDurabilityAwaited(awaited);
    }

    @Override
    public void read(long firstIndex, int maxBytes, ReadCallback callback) {
        log.readEntries(firstIndex, log.lastIndex(), maxBytes).whenComplete((result, failure) -> {
            try {
                pass(result, callback);
            } catch (RuntimeException | Error e) {
                // The future would keep it to itself, and the group would go on with half of it done.
                failed.accept(e);
            }
        });
    }

    /** @param result null if the read failed */
    private void pass(ReadResult result, ReadCallback callback) {
        if (result instanceof ReadResult.Batches batches) {
            callback.read(batches.lastIndex(), batches.bytes());
            return;
        }
        if (result instanceof ReadResult.Damaged damaged) {
            onDamage.accept(damaged.damage());
        }
        callback.failed();
    }

    @Override
    public void readSnapshot(SnapshotCallback callback) {
        LogSnapshot snapshot = log.snapshotForInstall();
        ByteBuf payload;
        try {
            payload = allocator.buffer(snapshot.bytes().length).writeBytes(snapshot.bytes());
        } catch (OutOfMemoryError e) {
            // There may be room for it later.
            callback.failed();
            return;
        }
        callback.read(snapshot.index(), snapshot.term(), payload);
    }

    @Override
    public void installSnapshot(long lastIndex, int lastTerm, ByteBuf payload, InstallCallback callback) {
        byte[] bytes = new byte[payload.readableBytes()];
        payload.readBytes(bytes).release();
        try {
            log.installSnapshot(bytes);
        } catch (InvalidSnapshotException e) {
            callback.failed("a snapshot cannot be used: " + e.getMessage());
            return;
        }
        installingIndex = lastIndex;
        installing = callback;
        installed.run();
    }

    @Override
    public List<EntryRef> parse(long firstIndex, ByteBuf bytes) {
        List<EntryRef> entries = new ArrayList<>();
        long index = firstIndex;
        cursor.wrap(bytes);
        for (BatchCursor.Step step = cursor.next(); step != BatchCursor.Step.END; step = cursor.next()) {
            if (step != BatchCursor.Step.BATCH || !cursor.batch().isCrcValid()) {
                throw new IllegalArgumentException("entries after index " + (index - 1) + " arrived corrupt");
            }
            try {
                entries.add(parse(index, cursor.batch()));
            } catch (InvalidBatchException | MalformedMessageException e) {
                throw new IllegalArgumentException("entry at index " + index + ": " + e.getMessage(), e);
            }
            index = entries.get(entries.size() - 1).lastIndex() + 1;
        }
        return entries;
    }

    @Override
    public ByteBuf fitting(long firstIndex, ByteBuf bytes) {
        return log.fitting(firstIndex, bytes);
    }

    private static EntryRef parse(long index, RecordBatch batch) {
        int term = batch.partitionLeaderEpoch();
        int size = batch.sizeInBytes();
        if (!batch.isRaftEntry()) {
            return EntryRef.records(index, index + batch.offsetCount() - 1, term, size);
        }
        RaftEntryBatch entry = RaftEntryBatch.parse(batch);
        return switch (entry.type()) {
            case LEADER_CHANGE -> EntryRef.single(index, term, EntryKind.LEADER_CHANGE, size);
            case LOG_START, RESTORED -> EntryRef.single(index, term, EntryKind.CONTROL, size);
            case MANIFEST -> {
                // Refused here, before the log has changed, if it is malformed.
                ManifestCodec.decode(entry.value());
                yield EntryRef.single(index, term, EntryKind.CONTROL, size);
            }
            case MIRROR -> {
                MirrorCodec.decode(entry.value());
                yield EntryRef.single(index, term, EntryKind.CONTROL, size);
            }
            case VOTERS -> EntryRef.configuration(index, term, ConfigurationCodec.read(entry.value()), size);
        };
    }

    @Override
    public ByteBuf encode(EntryRef entry) {
        long offset = log.logEndOffset();
        long now = clock.millis();
        if (entry.kind() == EntryKind.LEADER_CHANGE) {
            return RaftEntryBatch.buildLeaderChange(HEAP, offset, entry.term(), now, nodeId);
        }
        ByteBuf voters = Unpooled.buffer();
        ConfigurationCodec.write(voters, entry.configuration());
        return RaftEntryBatch.build(HEAP, offset, entry.term(), now, RaftEntryBatch.Type.VOTERS, voters);
    }
}
