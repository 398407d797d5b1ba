package io.flotilla.sim.workloads;

import io.flotilla.check.Event;
import io.flotilla.check.Partition;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The records of the compacted topic: some keys that are written often, many that are not, and now and then a tombstone. What the checker tells
 * records apart by is in a header.
 */
public final class KeyedRecords {
    /** The compacted topic. */
    public static final String TOPIC = "keyed";

    /** The compacted topic that transactions write to. */
    public static final String TRANSACTIONAL_TOPIC = "balances";

    /** Of the topic. Little is written in a run: segments are closed, and tombstones dropped, early. */
    static final List<CreateTopicsRequest.Config> CONFIGS = List.of(
            new CreateTopicsRequest.Config("cleanup.policy", "compact"),
            new CreateTopicsRequest.Config("segment.ms", "700"),
            new CreateTopicsRequest.Config("delete.retention.ms", "1000"),
            new CreateTopicsRequest.Config("min.cleanable.dirty.ratio", "0.2"));

    /** A marker can go within a second, so that a short outage of a replica is long enough to miss it. */
    static final List<CreateTopicsRequest.Config> TRANSACTIONAL_CONFIGS = List.of(
            new CreateTopicsRequest.Config("cleanup.policy", "compact"),
            new CreateTopicsRequest.Config("segment.ms", "500"),
            new CreateTopicsRequest.Config("delete.retention.ms", "100"),
            new CreateTopicsRequest.Config("min.cleanable.dirty.ratio", "0.1"));

    private static final int BUSY_KEYS = 10;
    private static final int QUIET_KEYS = 400;
    private static final int ONE_TOMBSTONE_IN = 4;
    private static final String ID = "id";

    private KeyedRecords() {}

    public static boolean isKeyed(String topic) {
        return topic.equals(TOPIC) || topic.equals(TRANSACTIONAL_TOPIC);
    }

    /** The compaction settings of any topic of the clients'. */
    public static List<CreateTopicsRequest.Config> configs(String topic) {
        return switch (topic) {
            case TOPIC -> CONFIGS;
            case TRANSACTIONAL_TOPIC -> TRANSACTIONAL_CONFIGS;
            default -> List.of();
        };
    }

    /** Records that no other record replaces. */
    public static List<Event.Keyed> unique(Partition partition, List<String> ids) {
        return ids.stream().map(id -> new Event.Keyed(partition, id, id, false)).toList();
    }

    /** Decides what records are about. */
    public static List<Event.Keyed> draw(Partition partition, List<String> ids, RandomGenerator random) {
        List<Event.Keyed> records = new ArrayList<>();
        for (String id : ids) {
            boolean busy = random.nextBoolean();
            String key = busy ? "busy" + random.nextInt(BUSY_KEYS) : "quiet" + random.nextInt(QUIET_KEYS);
            records.add(new Event.Keyed(partition, id, key, random.nextInt(ONE_TOMBSTONE_IN) == 0));
        }
        return records;
    }

    public static void append(RecordBatchBuilder builder, long timestamp, Event.Keyed record, byte[] value) {
        builder.append(
                timestamp,
                Unpooled.wrappedBuffer(record.compactionKey().getBytes(StandardCharsets.UTF_8)),
                record.tombstone() ? null : Unpooled.wrappedBuffer(value),
                List.of(new RecordHeader(ID, Unpooled.wrappedBuffer(record.key().getBytes(StandardCharsets.UTF_8)))));
    }

    /** What the checker tells a record by, of whatever topic of the clients'. */
    public static String id(Record record) {
        for (RecordHeader header : record.headers()) {
            if (header.key().equals(ID)) {
                return header.value().toString(StandardCharsets.UTF_8);
            }
        }
        return record.keyText();
    }
}
