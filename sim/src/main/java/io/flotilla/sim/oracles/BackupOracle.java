package io.flotilla.sim.oracles;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks the backups of untiered partitions. It reads each batch as it commits, before compaction can change it. After every save, the
 * backup must give each key the value that it had at the backup's end offset, and no object that a restore needs may be deleted.
 */
@NullMarked
final class BackupOracle {
    private static final int MAX_BYTES = 64 << 20;

    /** The records of a sequence of batches, and the outcomes that its markers give them. */
    private static final class Contents {
        private record Entry(@Nullable String key, boolean isTombstone) {}

        private final NavigableMap<Long, Entry> visible = new TreeMap<>();
        private final Map<Long, NavigableMap<Long, Entry>> open = new TreeMap<>();

        /** By a transactional record's offset, that of its marker. */
        private final Map<Long, Long> markers = new HashMap<>();

        void add(RecordBatch batch) {
            if (TransactionMarker.is(batch)) {
                open.getOrDefault(batch.producerId(), new TreeMap<>())
                        .keySet()
                        .forEach(offset -> markers.put(offset, batch.baseOffset()));
                end(batch.producerId(), TransactionMarker.parse(batch).commit());
                return;
            }
            Map<Long, Entry> target =
                    batch.isTransactional() ? open.computeIfAbsent(batch.producerId(), id -> new TreeMap<>()) : visible;
            for (Record record : Records.list(batch, MAX_BYTES)) {
                target.put(record.offset(), new Entry(record.keyText(), record.value() == null));
            }
        }

        void end(long producerId, boolean commit) {
            Map<Long, Entry> ended = open.remove(producerId);
            if (ended != null && commit) {
                visible.putAll(ended);
            }
        }

        /** Drops what a failover gave up: the records from its cut on, and those whose marker is. */
        void remove(Removal removal) {
            visible.subMap(removal.startOffset(), removal.endOffset())
                    .keySet()
                    .removeIf(offset -> markers.getOrDefault(offset, offset) >= removal.cutOffset());
        }

        /** The offset of each key's value. Unless the topic is keyed, each record counts as a key of its own. */
        Map<String, Long> table(Generation range, boolean keyed) {
            Map<String, Long> table = new TreeMap<>();
            visible.subMap(range.startOffset(), range.endOffset())
                    .forEach((offset, entry) -> table.compute(
                            keyed && entry.key() != null ? entry.key() : "#" + offset,
                            (key, old) -> keyed && entry.isTombstone() ? null : offset));
            return table;
        }
    }

    private static final class Truth {
        final String name;
        final PartitionId partition;
        final Origin origin;
        final String listPrefix;
        final String objectPrefix;
        final Contents committed = new Contents();
        final Set<Removal> removals = new HashSet<>();
        /** {@link #committed} has every batch below this offset. */
        long readOffset;

        long askedOffset;
        /** Whether the topic has ever been compacted. */
        boolean keyed;

        Generation saved = Generation.EMPTY;

        Truth(Replica replica, String clusterId) {
            name = replica.name();
            partition = replica.id();
            origin = new Origin(clusterId, replica.id().topicId(), replica.id().partition());
            listPrefix = Generations.folder(origin);
            objectPrefix = origin.copyPrefix();
        }
    }

    private final SimWorld world;
    private final SimObjectStore store;
    private final Oracle oracle;
    private final Map<CommittedLog, Truth> truths = new LinkedHashMap<>();
    private final Set<UUID> deletedTopics = new HashSet<>();

    BackupOracle(SimWorld world, SimObjectStore store, Oracle oracle) {
        this.world = world;
        this.store = store;
        this.oracle = oracle;
        store.afterPut(
                key -> live().filter(truth -> key.startsWith(truth.listPrefix)).forEach(this::checkSave));
        store.beforeDelete(key -> {
            if (live().filter(truth -> key.startsWith(truth.objectPrefix))
                    .flatMap(BackupOracle::savedKeys)
                    .anyMatch(key::equals)) {
                world.fail("object " + key + " is deleted, but a restore needs it", null);
            }
        });
    }

    private Stream<Truth> live() {
        return truths.entrySet().stream()
                .filter(each -> oracle.isNewest(each.getValue().partition, each.getKey()))
                .map(Map.Entry::getValue)
                .filter(truth -> !deletedTopics.contains(truth.origin.topicId()));
    }

    private static Stream<String> savedKeys(Truth truth) {
        return truth.saved.objects().stream().map(RemoteObject::copyKey);
    }

    void deleted(Collection<UUID> topicIds) {
        deletedTopics.addAll(topicIds);
    }

    /** The replica's loop has run. */
    void look(Replica replica, String clusterId) {
        if (!replica.config().tiering().backup()
                || (replica.name().startsWith("__") && !BuiltInDeadLetterTopic.includes(replica.topic()))) {
            return;
        }
        Truth truth = truths.computeIfAbsent(oracle.historyOf(replica), _ -> begin(replica, clusterId));
        truth.keyed |= replica.config().compact();
        MirrorMark mark = replica.log().mirror().at(replica.log().committedIndex());
        if (mark != null) {
            truth.removals.addAll(mark.removals());
        }
        // The markers of a mirror's released records may lie beyond its high watermark.
        if (replica.isLeading() && replica.committedOffset() > truth.askedOffset) {
            truth.askedOffset = replica.committedOffset();
            read(replica, truth);
        }
    }

    /** After a recovery, the store still has the former history's backup. The leader may copy its list, but not continue it. */
    private Truth begin(Replica replica, String clusterId) {
        Truth truth = new Truth(replica, clusterId);
        truth.saved = newestGeneration(truth);
        return truth;
    }

    private Generation newestGeneration(Truth truth) {
        return store.inspect(objects -> new Generations(objects, truth.origin).newest())
                .map(newest -> newest.generation())
                .orElse(Generation.EMPTY);
    }

    private static void read(Replica replica, Truth truth) {
        var _ = replica.log()
                .fetch(truth.readOffset, replica.committedOffset(), MAX_BYTES, true)
                .thenAccept(result -> {
                    if (result instanceof ReadResult.Batches batches) {
                        long before = truth.readOffset;
                        forEach(batches.bytes(), batch -> {
                            if (batch.baseOffset() == truth.readOffset && !batch.isCompacted()) {
                                truth.committed.add(batch);
                                truth.readOffset = batch.nextOffset();
                            }
                        });
                        batches.bytes().release();
                        if (truth.readOffset > before && truth.readOffset < replica.committedOffset()) {
                            read(replica, truth);
                        }
                    }
                });
    }

    private void checkSave(Truth truth) {
        Generation saved = newestGeneration(truth);
        if (saved.equals(truth.saved)) {
            return;
        }
        truth.saved = saved;
        if (world.excuse(
                Excuse.LOST_OBJECT,
                savedKeys(truth)
                        .anyMatch(
                                key -> store.hasExpired(key) && !store.objects().containsKey(key)))) {
            return;
        }
        Map<String, Long> found = store.inspect(objects -> contents(truth)).table(saved, truth.keyed);
        truth.removals.forEach(truth.committed::remove);
        Map<String, Long> expected = truth.committed.table(saved, truth.keyed);
        if (truth.readOffset >= Math.max(truth.askedOffset, saved.endOffset()) && !found.equals(expected)) {
            String key = Stream.concat(found.keySet().stream(), expected.keySet().stream())
                    .filter(each -> !Objects.equals(found.get(each), expected.get(each)))
                    .findFirst()
                    .orElseThrow();
            world.fail(
                    "the backup of %s up to offset %d has key %s at offset %s, where the log had it at %s"
                            .formatted(truth.name, saved.endOffset(), key, found.get(key), expected.get(key)),
                    null);
        }
    }

    private Contents contents(Truth truth) throws IOException {
        Generation saved = truth.saved;
        ObjectScan scan = new ObjectScan(
                new ObjectReader(store, Origin::copyPrefix),
                saved.objects(),
                saved.baseOffset(),
                saved.endOffset(),
                Runnable::run);
        Contents contents = new Contents();
        List<AbortedTransaction> aborted = new ArrayList<>();
        for (Piece piece = scan.next(1); piece != null; piece = scan.next(1)) {
            if (piece instanceof Piece.Batches batches) {
                forEach(Unpooled.wrappedBuffer(batches.bytes()), batch -> contents.add(batch));
                aborted.addAll(batches.aborted());
            } else {
                world.fail("the backup of " + truth.name + " lacks " + piece, null);
            }
        }
        for (long id : List.copyOf(contents.open.keySet())) {
            contents.end(
                    id,
                    aborted.stream()
                            .noneMatch(each -> each.producerId() == id && each.markerOffset() >= saved.endOffset()));
        }
        return contents;
    }

    private static void forEach(ByteBuf batches, Consumer<RecordBatch> action) {
        BatchCursor cursor = new BatchCursor().wrap(batches);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            action.accept(cursor.batch());
        }
    }

    /** Returns the objects that a replica's backup needs. */
    Stream<String> keys(Replica replica) {
        return Stream.ofNullable(copiedTruth(replica)).flatMap(BackupOracle::savedKeys);
    }

    private @Nullable Truth copiedTruth(Replica replica) {
        return BackupMode.of(replica.log().id().topic(), replica.config().tiering()) == BackupMode.COPIED
                ? truths.get(oracle.historyOf(replica))
                : null;
    }

    /** Returns what a replica's backup still lacks at rest, or null. */
    @Nullable
    String unfinished(Replica replica) {
        Truth truth = copiedTruth(replica);
        if (truth == null) {
            return null;
        }
        return truth.saved.endOffset() < replica.lastStableOffset()
                        || truth.saved.startOffset() < replica.logStartOffset()
                ? "the backup of " + truth.name + " has offsets " + truth.saved.startOffset() + " to "
                        + truth.saved.endOffset()
                : null;
    }
}
