package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The properties that replace the limits of the memory plan. */
@NullMarked
public final class MemoryProperties {
    private static final Map<Pool, Property<Long>> BY_POOL = new EnumMap<>(Pool.class);

    static final Section SECTION = new Section();

    static {
        limit(Pool.PRODUCERS, "Heap for the state of idempotent producers");
        limit(Pool.FETCHES, "Heap for fetches that wait for records");
        limit(Pool.FETCH_SESSIONS, "Heap for fetch sessions");
        limit(Pool.SHARE_SESSIONS, "Heap for share sessions and share partitions");
        limit(Pool.PARTIAL_REQUESTS, "Direct memory for partly received requests");
        limit(Pool.LARGE_REQUESTS, "Direct memory for requests with over 10,000 list elements");
        limit(Pool.LOGINS, "Direct memory for connections that have not authenticated");
        limit(Pool.RESPONSES, "Direct memory for responses that clients have not read");
        limit(Pool.MIRRORS, "Direct memory for records that mirror links fetch and have not committed");
        limit(Pool.REPLICATION, "Direct memory for entries that followers have not written");
    }

    /** Not changeable, so that no older broker meets it in the metadata. */
    public static final Property<Long> METADATA = SECTION.longInteger("memory.metadata.max.bytes")
            .range(1 << 20, Long.MAX_VALUE)
            .doc(
                    "Heap for the cluster metadata, in bytes. Set it alike on all brokers. Unset: the memory plan of the broker with the smallest heap decides.");

    private MemoryProperties() {}

    /** Gives each pool the limit that an operator has set, or else the plan's. */
    public static void apply(ConfigLayers layers, MemoryPlan plan) {
        Map<Pool, Property<Long>> limits = new EnumMap<>(BY_POOL);
        limits.put(Pool.METADATA, METADATA);
        limits.put(Pool.GROUPS, GroupProperties.MAX_HEAP_BYTES);
        limits.put(Pool.TRANSACTIONAL_IDS, TransactionProperties.MAX_HEAP_BYTES);
        limits.put(Pool.REQUESTS, BrokerProperties.QUEUED_MAX_REQUEST_BYTES);
        limits.forEach(
                (pool, property) -> plan.pool(pool).setLimit(isSet(layers, property) ? layers.value(property) : null));
    }

    /** Kafka's files say -1 for the default of {@code queued.max.request.bytes}. */
    private static boolean isSet(ConfigLayers layers, Property<Long> property) {
        return layers.settings(property).stream()
                .limit(1)
                .anyMatch(nearest -> nearest.source() != ConfigSource.DEFAULT_CONFIG
                        && !nearest.value().equals("-1"));
    }

    private static void limit(Pool pool, String purpose) {
        Property<Long> property = SECTION.longInteger("memory." + pool.label().replace('_', '.') + ".max.bytes")
                .range(1 << 20, Long.MAX_VALUE)
                .changeable()
                .doc(purpose + ", in bytes. Unset: the memory plan decides.");
        BY_POOL.put(pool, property);
    }
}
