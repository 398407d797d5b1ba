package io.flotilla.broker.memory;

import static io.flotilla.broker.memory.Pool.Area.DIRECT;
import static io.flotilla.broker.memory.Pool.Area.HEAP;

import java.util.Locale;

/** The users of a broker's memory. Each has a guaranteed size and a maximum, in MiB for every 512 MiB of its area. */
public enum Pool {
    GROUPS(HEAP, 64, 256, "New groups wait. Delete unused groups, shorten offsets.retention.minutes, or add heap."),
    TRANSACTIONAL_IDS(
            HEAP, 32, 192, "New transactional ids wait. Shorten transactional.id.expiration.ms, or add heap."),
    PRODUCERS(HEAP, 16, 128, "Idle producers expire early. Shorten producer.id.expiration.ms, or add heap."),
    REPLICAS(HEAP, 16, 208, "Add brokers or heap."),
    METADATA(HEAP, 32, 240, "Delete unused settings, topics, ACLs, users or quotas, or add heap on every broker."),
    CLEANER(HEAP, 8, 64, "Compaction takes more passes. Add heap."),
    REMOTE_READS(HEAP, 0, 64, "Reads of tiered records take turns. Raise remote.storage.read.buffer.bytes."),
    SCHEMAS(HEAP, 0, 208, "The registry refuses new schemas. Delete some, or raise schema.registry.max.total.bytes."),
    ICEBERG(HEAP, 0, 64, "Tables get smaller files. Add heap."),
    REDRIVES(HEAP, 0, 128, "The console refuses redrives. Use flotilla group redrive, or add heap."),
    FETCHES(HEAP, 16, 128, "Idle consumers may get new records up to fetch.max.wait.ms late. Add heap."),
    FETCH_SESSIONS(HEAP, 8, 48, "Further consumers fetch without a session, which costs CPU. Add heap."),
    SHARE_SESSIONS(HEAP, 16, 64, "New share consumers wait. Add heap."),

    REQUESTS(DIRECT, 64, 128, "Producers wait. Look for a slow disk or a stalled partition."),
    PARTIAL_REQUESTS(DIRECT, 32, 224, "The broker closes the connection with the oldest partly sent request."),
    LARGE_REQUESTS(DIRECT, 16, 128, "The broker closes connections that send more requests with long lists."),
    LOGINS(DIRECT, 16, 64, "The broker closes the oldest connections that have not authenticated."),
    LOG_CACHES(DIRECT, 16, 64, "Consumers at the end of a log read from its file."),
    RESPONSES(DIRECT, 48, 192, "The broker throttles fetches, and closes connections that do not read."),
    MIRRORS(DIRECT, 0, 128, "Mirror links fetch less at a time. Look for a slow disk, or add direct memory."),
    /** Entries that followers have received and not yet written. A leader's unwritten entries are {@link #REQUESTS}. */
    REPLICATION(DIRECT, 64, 128, "Leaders send to this broker more slowly. Look for a slow disk.");

    static final int SCALE_MIB = 512;

    /** A kind of memory, and the part of it that no pool may use. */
    public enum Area {
        /** The headroom is for garbage and running requests. */
        HEAP(96),
        /** The headroom is for small buffers, the allocator's unused space and the reserve for produces. */
        DIRECT(64);

        final int headroomMib;

        Area(int headroomMib) {
            this.headroomMib = headroomMib;
        }
    }

    final Area area;
    final int guaranteedMib;
    final int maxMib;
    final String remedy;

    Pool(Area area, int guaranteedMib, int maxMib, String remedy) {
        this.area = area;
        this.guaranteedMib = guaranteedMib;
        this.maxMib = maxMib;
        this.remedy = remedy;
    }

    /** Whether the pool can do with less at little cost, and so gives way to those that would have to refuse clients. */
    boolean yields() {
        return this == PRODUCERS || this == CLEANER;
    }

    /** The name in metrics and logs, such as {@code fetch_sessions}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
