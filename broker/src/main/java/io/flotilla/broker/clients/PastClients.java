package io.flotilla.broker.clients;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The counters of closed connections, by topic and client. Not thread-safe.
 *
 * <p>A topic with too many clients keeps the most recent and the {@linkplain UsageCounters#steadiness steadiest}, and sums up the rest.
 * When all topics together have too many, those with the most give way. So clients with random ids displace only each other.
 */
final class PastClients {
    static final int MAX_PER_TOPIC = 1_000;
    static final int MAX_CLIENTS = 20_000;

    private static final int EVICTED_BITS = 18;

    /** A topic's clients are in the order of their last connection's end. */
    private final Map<UUID, Map<TopicClient, UsageCounters>> topics = new LinkedHashMap<>();

    /** By topic, the sums of the evicted writers and readers. */
    private final Map<UUID, Map<TopicClient, UsageCounters>> others = new HashMap<>();

    /**
     * The hashes of evicted clients, by which one that returns is recognized. Otherwise a client that connects for every write could
     * never prove steady during a flood. Null until the first eviction.
     */
    private int @Nullable [] evicted;

    /** The number of entries in {@link #topics}. */
    private int size;

    void add(TopicClient client, UsageCounters counters, long nowNanos) {
        Map<TopicClient, UsageCounters> clients = topics.computeIfAbsent(counters.topicId, id -> new LinkedHashMap<>());
        UsageCounters earlier = clients.remove(client);
        clients.put(client, counters);
        if (earlier != null) {
            counters.add(earlier);
            return;
        }
        int hash = hash(counters.topicId, client);
        if (evicted != null && evicted[slot(hash)] == hash) {
            counters.countConnection();
        }
        size++;
        if (clients.size() > MAX_PER_TOPIC) {
            trim(clients, MAX_PER_TOPIC * 3 / 4, nowNanos);
        }
        if (size > MAX_CLIENTS) {
            trimLargestTopics(nowNanos);
        }
    }

    /** Frees an eighth of the table at once, so that the scan of all topics is rare. */
    private void trimLargestTopics(long nowNanos) {
        int target = MAX_CLIENTS * 7 / 8;
        for (int level = MAX_PER_TOPIC * 3 / 4; size > target; level = level * 3 / 4) {
            for (Map<TopicClient, UsageCounters> clients : topics.values()) {
                if (clients.size() > level && size > target) {
                    trim(clients, level, nowNanos);
                }
            }
        }
    }

    /** A third of the clients that stay are the most recent ones. */
    private void trim(Map<TopicClient, UsageCounters> clients, int kept, long nowNanos) {
        record Candidate(TopicClient client, UsageCounters counters, double steadiness) {}
        List<Candidate> leaving = clients.entrySet().stream()
                .limit(clients.size() - kept / 3)
                .map(entry -> new Candidate(
                        entry.getKey(), entry.getValue(), entry.getValue().steadiness(nowNanos)))
                .sorted(Comparator.comparingDouble(Candidate::steadiness))
                .limit(clients.size() - kept)
                .toList();
        int[] hashes = evicted == null ? new int[1 << EVICTED_BITS] : evicted;
        evicted = hashes;
        for (Candidate candidate : leaving) {
            UsageCounters counters = candidate.counters();
            clients.remove(candidate.client());
            others.computeIfAbsent(counters.topicId, id -> new HashMap<>())
                    .computeIfAbsent(candidate.client().others(), sum -> counters.blank())
                    .add(counters);
            int hash = hash(counters.topicId, candidate.client());
            hashes[slot(hash)] = hash;
        }
        size -= leaving.size();
    }

    private static int hash(UUID topicId, TopicClient client) {
        return 31 * topicId.hashCode() + client.hashCode();
    }

    /** Fibonacci hashing, because client ids often differ only in their last characters. */
    private static int slot(int hash) {
        return (hash * 0x9E3779B9) >>> (Integer.SIZE - EVICTED_BITS);
    }

    /** Returns a topic's clients, the sums of evicted ones included. The counters are not copies. */
    Map<TopicClient, UsageCounters> of(UUID topicId) {
        Map<TopicClient, UsageCounters> all = new LinkedHashMap<>(topics.getOrDefault(topicId, Map.of()));
        all.putAll(others.getOrDefault(topicId, Map.of()));
        return all;
    }

    void remove(UUID topicId) {
        Map<TopicClient, UsageCounters> clients = topics.remove(topicId);
        size -= clients == null ? 0 : clients.size();
        others.remove(topicId);
    }

    int size() {
        return size;
    }
}
