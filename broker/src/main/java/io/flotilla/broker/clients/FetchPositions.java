package io.flotilla.broker.clients;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.Clock;
import io.flotilla.wire.message.ListReadersResponse.Fetched;
import io.flotilla.wire.message.ListReadersResponse.Fetcher;
import io.flotilla.wire.message.ListReadersResponse.GroupClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * How far applications without a group have fetched in the last day. A fetch names no group, so this also keeps which
 * applications send a group's requests, to any broker. Bounded, in memory and thread-safe.
 */
public final class FetchPositions {
    private static final long RETENTION_NANOS = TimeUnit.DAYS.toNanos(1);

    /** A group's request accounts for the fetches before it, and for this long after it. Some consumers commit rarely. */
    private static final long GROUP_COVERS_NANOS = TimeUnit.HOURS.toNanos(1);

    /** About 9 MB. A full cache prefers the applications that fetch often to those that come once. */
    static final int MAX_PARTITIONS = 250_000;

    /** What an entry and its names take, in partitions. */
    static final int ENTRY_WEIGHT = 32;

    private static final int MAX_GROUP_CLIENTS = 10_000;

    private final Clock clock;
    private final Predicate<UUID> topicExists;

    private final Cache<Key, Offsets> positions = Caffeine.newBuilder()
            .maximumWeight(MAX_PARTITIONS)
            .weigher((Key key, Offsets offsets) -> ENTRY_WEIGHT + offsets.capacity())
            .executor(Runnable::run)
            .build();

    /** The time of each application's last request for a group. */
    private final Cache<Application, Long> groupClients = Caffeine.newBuilder()
            .maximumSize(MAX_GROUP_CLIENTS)
            .executor(Runnable::run)
            .build();

    record Key(Application application, UUID topicId) {}

    FetchPositions(Clock clock, Predicate<UUID> topicExists) {
        this.clock = clock;
        this.topicExists = topicExists;
    }

    /** Notes the offset at which a reader continues. Allocates only for a new partition. */
    void fetched(Key key, int partition, long nextOffset, long nowNanos) {
        if (!usesGroup(key.application(), nowNanos)) {
            offsetsWith(key, partition).fetched(partition, nextOffset, nowNanos);
        }
    }

    /** Adds what another broker has seen, so that it outlasts that broker's restart. */
    public void add(Fetcher fetcher) {
        Key key = new Key(new Application(fetcher.user(), fetcher.client()), fetcher.topicId());
        for (Fetched fetched : fetcher.partitions()) {
            offsetsWith(key, fetched.partition())
                    .merge(fetched.partition(), fetched.offset(), nanosAgo(fetched.ageMs()), fetcher.activeMinutes());
        }
    }

    private Offsets offsetsWith(Key key, int partition) {
        Offsets known = positions.getIfPresent(key);
        // Only a write makes the cache weigh an entry again.
        return known != null && partition < known.capacity()
                ? known
                : positions
                        .asMap()
                        .compute(key, (same, old) -> (old == null ? new Offsets() : old).growTo(partition + 1));
    }

    /** Notes that an application sent a group's request, to this broker or another. */
    public void usedGroup(Application application, long ageMs) {
        groupClients.asMap().merge(application, nanosAgo(ageMs), (one, other) -> one - other > 0 ? one : other);
    }

    private boolean usesGroup(Application application, long fetchNanos) {
        Long groupNanos = groupClients.getIfPresent(application);
        return groupNanos != null && fetchNanos - groupNanos < GROUP_COVERS_NANOS;
    }

    /** Lists the applications that use groups, and forgets those that account for no retained fetch. */
    public List<GroupClient> groupClients() {
        long now = clock.nanoTime();
        groupClients.asMap().values().removeIf(nanos -> now - nanos > RETENTION_NANOS + GROUP_COVERS_NANOS);
        return groupClients.asMap().entrySet().stream()
                .map(each -> new GroupClient(each.getKey().user(), each.getKey().client(), ageMs(each.getValue(), now)))
                .toList();
    }

    /** Lists the positions, and forgets those that have expired, are a group's, or are in a deleted topic. */
    public List<Fetcher> fetchers() {
        long now = clock.nanoTime();
        List<Fetcher> fetchers = new ArrayList<>();
        positions.asMap().forEach((key, offsets) -> {
            Application application = key.application();
            List<Fetched> partitions = offsets.list(now).stream()
                    .filter(fetched -> !usesGroup(application, nanosAgo(fetched.ageMs())))
                    .toList();
            if (partitions.isEmpty() || !topicExists.test(key.topicId())) {
                positions.invalidate(key);
            } else {
                fetchers.add(new Fetcher(
                        application.user(), application.client(), key.topicId(), offsets.activeMinutes(), partitions));
            }
        });
        return fetchers;
    }

    private long nanosAgo(long ageMs) {
        return clock.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMs);
    }

    private static long ageMs(long thenNanos, long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - thenNanos));
    }

    /** One application's positions in one topic. Its connections share them without a lock; of two fetches at once, either may count. */
    private static final class Offsets {
        private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

        private static final class Slot {
            /** -1 until the first fetch; written after {@link #nanos}. */
            volatile long offset = -1;

            volatile long nanos;

            void set(long nextOffset, long fetchNanos) {
                nanos = fetchNanos;
                offset = nextOffset;
            }
        }

        /** By partition. A longer array keeps the same slots. */
        private volatile Slot[] slots = {};

        private final AtomicInteger activeMinutes = new AtomicInteger();
        private final AtomicLong lastMinute = new AtomicLong(Long.MIN_VALUE);

        int capacity() {
            return slots.length;
        }

        int activeMinutes() {
            return activeMinutes.get();
        }

        /** For one thread at a time. */
        Offsets growTo(int partitions) {
            Slot[] old = slots;
            if (partitions > old.length) {
                Slot[] grown = new Slot[Math.max(partitions, old.length * 3 / 2)];
                Arrays.setAll(grown, partition -> partition < old.length ? old[partition] : new Slot());
                slots = grown;
            }
            return this;
        }

        void fetched(int partition, long offset, long nowNanos) {
            slots[partition].set(offset, nowNanos);
            long minute = Math.floorDiv(nowNanos, MINUTE_NANOS);
            long last = lastMinute.get();
            if (minute > last && lastMinute.compareAndSet(last, minute)) {
                activeMinutes.incrementAndGet();
            }
        }

        void merge(int partition, long offset, long nanos, int minutes) {
            Slot slot = slots[partition];
            if (slot.offset < 0 || nanos - slot.nanos > 0) {
                slot.set(offset, nanos);
            }
            activeMinutes.accumulateAndGet(minutes, Math::max);
        }

        List<Fetched> list(long nowNanos) {
            Slot[] all = slots;
            List<Fetched> recent = new ArrayList<>();
            for (int partition = 0; partition < all.length; partition++) {
                Slot slot = all[partition];
                if (slot.offset >= 0 && nowNanos - slot.nanos <= RETENTION_NANOS) {
                    recent.add(new Fetched(partition, slot.offset, ageMs(slot.nanos, nowNanos)));
                }
            }
            return recent;
        }
    }
}
