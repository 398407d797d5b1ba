package io.flotilla.sim.oracles;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that deleted records leave the store: once all windows have passed, no object of a partition holds a record below its log's
 * start. It reads the objects' bytes and trusts no name. Retention may keep moving a log start, so the first call fixes each.
 */
@NullMarked
public final class ErasureOracle {
    private static final int MAX_BYTES = 64 << 20;

    /** The position of the index's length, from an object's end. */
    private static final int TRAILER_BYTES = 14;

    private final SimObjectStore store;
    private final Map<Origin, Long> startOffsets = new LinkedHashMap<>();

    /** The offset of each object's first record, by key. */
    private final Map<String, Long> firstOffsets = new HashMap<>();

    public ErasureOracle(SimObjectStore store) {
        this.store = store;
    }

    /** Names an object that brokers have yet to delete or rewrite, or returns null. All brokers must be running. */
    public @Nullable String unfinished(List<SimBroker> brokers) {
        for (SimBroker machine : brokers) {
            for (Replica replica : machine.broker().replicas().all()) {
                String problem =
                        replica.isLeading() ? unfinished(machine.broker().image(), replica) : null;
                if (problem != null) {
                    return problem;
                }
            }
        }
        return null;
    }

    private @Nullable String unfinished(MetadataImage image, Replica leader) {
        Origin origin =
                new Origin(image.clusterId(), leader.id().topicId(), leader.id().partition());
        long start = startOffsets.computeIfAbsent(origin, _ -> leader.logStartOffset());
        for (String folder : start == 0 ? List.<String>of() : List.of(origin.prefix(), origin.copyPrefix())) {
            for (Map.Entry<String, byte[]> object :
                    store.objects().subMap(folder, folder + "~").entrySet()) {
                String key = object.getKey();
                long first = firstOffsets.computeIfAbsent(key, _ -> firstOffsetOf(object.getValue()));
                boolean mayRewrite = store.bucket().classOf(key) == ObjectStore.StorageClass.STANDARD;
                if (first < start
                        && (mayRewrite || ObjectName.ofKey(key).orElseThrow().endOffset() <= start)) {
                    return "%s holds record %d of %s, which starts at %d".formatted(key, first, leader.name(), start);
                }
            }
        }
        return null;
    }

    /** Transaction markers hold nothing of a producer's data. */
    private static long firstOffsetOf(byte[] object) {
        ByteBuf bytes = Unpooled.wrappedBuffer(object);
        int dataBytes = object.length - bytes.getInt(object.length - TRAILER_BYTES);
        BatchCursor cursor = new BatchCursor().wrap(bytes.slice(0, dataBytes));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            if (!cursor.batch().isControl() && cursor.batch().recordCount() > 0) {
                return Records.list(cursor.batch(), MAX_BYTES).get(0).offset();
            }
        }
        return Long.MAX_VALUE;
    }
}
