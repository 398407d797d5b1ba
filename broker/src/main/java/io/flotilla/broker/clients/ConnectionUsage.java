package io.flotilla.broker.clients;

import io.flotilla.broker.quota.QuotaPause;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.ToolClientIds;
import io.flotilla.wire.message.DescribeClientsResponse;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What one connection has written and read under one user and client id, by topic. Counting takes no lock, and allocates only at a topic's
 * first use. One thread counts at a time, and {@link TopicUsage} reads from others. Times are by the
 * broker's monotonic clock, and sizes are in bytes of records.
 */
public final class ConnectionUsage {
    /** Counts nothing: for brokers, and for Flotilla's tools when they only inspect a topic. */
    public static final ConnectionUsage NONE = new ConnectionUsage(null, Principal.BROKER, null, "");

    /** A connection keeps this many counters even when the broker's limit is reached. */
    static final int GUARANTEED_COUNTERS = 8;

    private final @Nullable TopicUsage broker;
    private final Principal principal;
    private final @Nullable String clientId;
    private final String address;

    /** Null until the first count, and after the counters have moved to the history. */
    private volatile @Nullable CounterTable table;

    /** Requests that have started and have no response yet. They count also if the connection closes meanwhile. */
    private int running;

    /** The {@code client.rack} of every read in {@link #table}, clipped; empty without one. */
    private String rack = "";

    /** The metric for {@link #rack}. Null until the first Fetch, so a share consumer, which cannot use a rack, does not count. */
    private @Nullable LongConsumer rackBytes;

    /** Null until the first position. */
    private @Nullable Application application;

    private boolean retired;
    private UserTraffic.@Nullable Totals totals;
    private @Nullable QuotaPause writerPause;
    private @Nullable QuotaPause readerPause;

    private ConnectionUsage(
            @Nullable TopicUsage broker, Principal principal, @Nullable String clientId, String address) {
        this.broker = broker;
        this.principal = principal;
        this.clientId = clientId;
        this.address = address;
    }

    /**
     * Starts a produce or fetch, which must end with {@link #finished} on the result.
     *
     * @return this if the request has the same sender as the last one, or else this one's successor
     */
    public ConnectionUsage started(TopicUsage all, Principal sender, @Nullable String id, String from) {
        ConnectionUsage current = this;
        if (!principal.equals(sender) || !Objects.equals(clientId, id) || !address.equals(from) || retired) {
            retire();
            if (!sender.isUser() || ToolClientIds.isObserver(id)) {
                return NONE;
            }
            current = new ConnectionUsage(all, sender, id, from);
        }
        current.running++;
        return current;
    }

    public void finished() {
        if (broker != null && --running == 0 && retired) {
            fold(broker);
        }
    }

    /** Hands the counters over to the broker's history, once the running requests have finished. */
    public void retire() {
        if (broker != null && !retired) {
            retired = true;
            if (running == 0) {
                fold(broker);
            }
        }
    }

    /** Counts an acknowledged batch. */
    public void wrote(UUID topicId, int bytes, int records, long nowNanos) {
        if (broker != null) {
            counters(broker, topicId, true, nowNanos).appended(bytes, records, nowNanos);
            if (totals != null) {
                totals.produced().add(bytes);
            }
        }
    }

    /** Counts a batch that failed, unless the error only asks for a routine retry. */
    public void refused(UUID topicId, ErrorCode error, long nowNanos) {
        if (broker != null && error != ErrorCode.NOT_LEADER_OR_FOLLOWER && error != ErrorCode.CONCURRENT_TRANSACTIONS) {
            counters(broker, topicId, true, nowNanos).refused(error, nowNanos);
        }
    }

    /** Notes the rack that a Fetch names, before its reads are counted. It is empty if the consumer has none. */
    public void fetchesFrom(String clientRack) {
        String clipped = ClientNames.clip(clientRack);
        if (broker == null || (rackBytes != null && rack.equals(clipped))) {
            return;
        }
        if (!rack.equals(clipped)) {
            fold(broker);
            rack = clipped;
        }
        rackBytes = broker.racks().counterOf(clipped);
    }

    /** Counts a read, also one that found no records. */
    public void read(UUID topicId, int bytes, long nowNanos) {
        if (broker != null) {
            counters(broker, topicId, false, nowNanos).transferred(bytes, nowNanos);
            if (totals != null && bytes > 0) {
                totals.fetched().add(bytes);
            }
            if (rackBytes != null && bytes > 0) {
                rackBytes.accept(bytes);
            }
        }
    }

    /** Notes the offset at which a Fetch leaves the reader. */
    public void readUpTo(UUID topicId, int partition, long nextOffset, long nowNanos) {
        if (broker == null) {
            return;
        }
        if (application == null) {
            application = Application.of(principal.name(), clientId);
        }
        if (!application.isAuxiliary()) {
            UsageCounters counters = counters(broker, topicId, false, nowNanos);
            if (counters.positionsKey == null) {
                counters.positionsKey = new FetchPositions.Key(application, topicId);
            }
            broker.positions().fetched(counters.positionsKey, partition, nextOffset, nowNanos);
        }
    }

    /** A quota pauses the whole connection, so the pause applies to every topic that it writes, or reads. */
    public void paused(boolean writing, QuotaPause pause) {
        if (broker == null) {
            return;
        }
        if (writing) {
            writerPause = pause;
        } else {
            readerPause = pause;
        }
    }

    private UsageCounters counters(TopicUsage all, UUID topicId, boolean writes, long nowNanos) {
        UsageCounters known = table == null ? null : table.find(topicId, writes);
        if (known != null) {
            return known;
        }
        if (table != null && table.size() >= GUARANTEED_COUNTERS && all.isFull()) {
            fold(all);
        }
        if (table == null) {
            table = all.open(this);
            totals = all.users().of(principal.name());
        }
        UsageCounters added = new UsageCounters(topicId, writes, nowNanos);
        added.countConnection();
        all.add(table, added);
        return added;
    }

    private void fold(TopicUsage all) {
        if (table != null) {
            all.fold(table, rack);
            table = null;
        }
    }

    @Nullable
    QuotaPause pause(boolean writes) {
        return writes ? writerPause : readerPause;
    }

    String rack() {
        return rack;
    }

    /** Returns the connection's rack with its reads of all topics, or null if it has no rack. For any thread. */
    DescribeClientsResponse.@Nullable Rack describeRack(long nowNanos) {
        String name = rack;
        CounterTable counted = table;
        if (broker == null || name.isEmpty()) {
            return null;
        }
        long bytesPerSecond = counted == null
                ? 0
                : counted.all().stream()
                        .filter(counters -> !counters.writes)
                        .mapToLong(counters -> counters.bytesPerSecond(nowNanos))
                        .sum();
        return new DescribeClientsResponse.Rack(name, broker.racks().crosses(name), bytesPerSecond);
    }

    boolean isConnected() {
        return !retired;
    }

    ClientNames names() {
        return ClientNames.of(principal.name(), clientId, address, "", "");
    }
}
