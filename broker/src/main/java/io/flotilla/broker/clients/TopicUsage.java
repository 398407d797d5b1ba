package io.flotilla.broker.clients;

import io.flotilla.broker.env.Clock;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Who has written to each topic and read it through this broker since it started: the counters of the open connections, and a bounded
 * history of the closed ones. It lives only in memory, and goes by topic id, so a re-created topic starts clean. Thread-safe.
 */
public final class TopicUsage {
    /** Beyond this many counters in open connections, a connection with many topics moves its own to the history. */
    static final int MAX_OPEN_COUNTERS = 100_000;

    /** The most clients that one answer names. */
    static final int MAX_LISTED = 5_000;

    private final Clock clock;
    private final long startedNanos;
    private final Predicate<UUID> topicExists;
    private final UserTraffic users;
    private final RackTraffic racks;
    private final FetchPositions positions;
    private final AtomicInteger openCounters = new AtomicInteger();

    /** Runs everything that uses the two fields below, so that an answer finds each counter in exactly one of them. */
    private final SerialExecutor serial = new SerialExecutor();

    private final Map<CounterTable, ConnectionUsage> open = new LinkedHashMap<>();
    private final PastClients past = new PastClients();

    /** @param topicExists called on any thread; it turns false before {@link #forget} is called */
    public TopicUsage(Clock clock, Predicate<UUID> topicExists, UserTraffic users, RackTraffic racks) {
        this.clock = clock;
        this.startedNanos = clock.nanoTime();
        this.topicExists = topicExists;
        this.users = users;
        this.racks = racks;
        this.positions = new FetchPositions(clock, topicExists);
    }

    public FetchPositions positions() {
        return positions;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    public UserTraffic users() {
        return users;
    }

    public RackTraffic racks() {
        return racks;
    }

    /** Frees the history of a deleted topic. */
    public void forget(UUID topicId) {
        serial.execute(() -> past.remove(topicId));
    }

    /**
     * Lists a topic's clients. It visits every connection that has produced or fetched, and may wait: call it off the event loops.
     *
     * @param brokerRacks for the response
     */
    public DescribeTopicUsageResponse describe(UUID topicId, List<String> brokerRacks) {
        Map<TopicClient, UsageCounters> sums =
                CompletableFuture.supplyAsync(() -> collect(topicId), serial).join();
        List<Map.Entry<TopicClient, UsageCounters>> beyondLimit = sums.entrySet().stream()
                .filter(entry -> entry.getKey().names() != null)
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().bytes()))
                .skip(MAX_LISTED)
                .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                .toList();
        for (var entry : beyondLimit) {
            sums.remove(entry.getKey());
            sum(sums, entry.getKey().others(), entry.getValue());
        }
        long now = clock.nanoTime();
        return DescribeTopicUsageResponse.builder()
                .topicId(topicId)
                .brokerRacks(brokerRacks)
                .watchedMs(TimeUnit.NANOSECONDS.toMillis(now - startedNanos))
                .clients(sums.entrySet().stream()
                        .map(sum -> sum.getValue().describe(sum.getKey(), racks, now))
                        .sorted(Comparator.comparingLong(client -> -client.bytes()))
                        .toList())
                .build();
    }

    /** Whether an open connection has fetched one of the topics. Share consumers and Flotilla's tools do not count. */
    public CompletableFuture<Boolean> hasConnectedFetcher(Set<UUID> topicIds) {
        return CompletableFuture.supplyAsync(
                () -> open.entrySet().stream()
                        .filter(each -> each.getValue().isConnected())
                        .flatMap(each ->
                                topicIds.stream().map(id -> each.getKey().find(id, false)))
                        .anyMatch(counters -> counters != null && counters.positionsKey != null),
                serial);
    }

    private Map<TopicClient, UsageCounters> collect(UUID topicId) {
        Map<TopicClient, UsageCounters> sums = new LinkedHashMap<>();
        past.of(topicId).forEach((client, counters) -> sum(sums, client, counters));
        open.forEach((table, connection) -> {
            for (boolean writes : List.of(true, false)) {
                UsageCounters counters = table.find(topicId, writes);
                if (counters != null) {
                    UsageCounters sum =
                            sum(sums, new TopicClient(writes, connection.names(), connection.rack()), counters);
                    sum.paused(connection.pause(writes));
                    sum.connected |= connection.isConnected();
                }
            }
        });
        return sums;
    }

    private static UsageCounters sum(Map<TopicClient, UsageCounters> sums, TopicClient client, UsageCounters counters) {
        UsageCounters sum = sums.computeIfAbsent(client, first -> counters.blank());
        sum.add(counters);
        return sum;
    }

    /** Returns a table for a connection's counters, which answers include from now on. */
    CounterTable open(ConnectionUsage connection) {
        CounterTable table = new CounterTable();
        serial.execute(() -> open.put(table, connection));
        return table;
    }

    void add(CounterTable table, UsageCounters counters) {
        int before = table.size();
        table.add(counters, topicExists);
        openCounters.addAndGet(table.size() - before);
    }

    /** Moves a table's counters to the history. The caller must not use them any more. */
    void fold(CounterTable table, String rack) {
        openCounters.addAndGet(-table.size());
        serial.execute(() -> {
            ConnectionUsage connection = Objects.requireNonNull(open.remove(table));
            ClientNames names = connection.names();
            long now = clock.nanoTime();
            for (UsageCounters counters : table.all()) {
                if (topicExists.test(counters.topicId)) {
                    counters.paused(connection.pause(counters.writes));
                    past.add(new TopicClient(counters.writes, names, rack), counters, now);
                }
            }
        });
    }

    boolean isFull() {
        return openCounters.get() >= MAX_OPEN_COUNTERS;
    }

    /** The number of counters in memory, apart from the two sums of each topic. Exact only while no other thread counts. */
    int size() {
        return openCounters.get() + past.size();
    }
}
