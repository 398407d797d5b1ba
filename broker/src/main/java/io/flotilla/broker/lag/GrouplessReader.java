package io.flotilla.broker.lag;

import io.flotilla.broker.clients.Application;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.message.ListReadersResponse.Fetched;
import io.flotilla.wire.message.ListReadersResponse.Fetcher;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Where a reader without a group stands in a topic, by the fetches that all brokers have seen.
 *
 * @param name a user with an empty client. Without logins all share one user, so there the client tells readers apart.
 * @param regular whether it has fetched often enough to be a job, and not a person who looks at the topic
 * @param idleMs since its last fetch
 */
record GrouplessReader(Application name, UUID topicId, boolean regular, long idleMs, List<Position> positions) {
    private static final int REGULAR_MINUTES = 10;

    private record Key(Application name, UUID topicId) {}

    /** Merges the applications that have one name, in a stable order. */
    static List<GrouplessReader> merge(List<Fetcher> fetchers) {
        Comparator<Key> order = Comparator.comparing((Key key) -> key.name().user())
                .thenComparing(key -> key.name().client())
                .thenComparing(Key::topicId);
        return fetchers.stream()
                .collect(Collectors.groupingBy(GrouplessReader::key, () -> new TreeMap<>(order), Collectors.toList()))
                .entrySet()
                .stream()
                .map(reader -> merge(reader.getKey(), reader.getValue()))
                .toList();
    }

    private static Key key(Fetcher fetcher) {
        boolean anonymous = fetcher.user().equals(Principal.ANONYMOUS.name());
        return new Key(new Application(fetcher.user(), anonymous ? fetcher.client() : ""), fetcher.topicId());
    }

    /** The last fetch counts. A brief look under a job's user does not move the job's position. */
    private static GrouplessReader merge(Key key, List<Fetcher> fetchers) {
        List<Fetcher> regular = fetchers.stream()
                .filter(fetcher -> fetcher.activeMinutes() >= REGULAR_MINUTES)
                .toList();
        Map<Integer, Fetched> latest = (regular.isEmpty() ? fetchers : regular)
                .stream()
                        .flatMap(fetcher -> fetcher.partitions().stream())
                        .collect(Collectors.toMap(
                                Fetched::partition,
                                fetched -> fetched,
                                BinaryOperator.minBy(Comparator.comparingLong(Fetched::ageMs))));
        return new GrouplessReader(
                key.name(),
                key.topicId(),
                !regular.isEmpty(),
                latest.values().stream().mapToLong(Fetched::ageMs).min().orElse(0),
                latest.values().stream()
                        .map(last -> new Position(new PartitionId(key.topicId(), last.partition()), last.offset()))
                        .toList());
    }
}
