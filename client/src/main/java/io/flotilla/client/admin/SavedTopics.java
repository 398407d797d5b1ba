package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.ListSavedTopicsResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The topics that other clusters have saved in this cluster's object store.
 *
 * @param problems about saved topics that cannot be read
 */
@NullMarked
public record SavedTopics(List<Topic> topics, List<String> problems) {
    private static final Comparator<Topic> BY_TIME = Comparator.comparingLong(Topic::savedMs);

    /** Lists them all. Throws {@link ClientException}. */
    public static SavedTopics read(KafkaClient client) {
        List<Topic> topics = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        String cursor = "";
        while (cursor != null) {
            ListSavedTopicsRequest request = new ListSavedTopicsRequest(cursor);
            ListSavedTopicsResponse page = client.retrying(() -> {
                ListSavedTopicsResponse response = client.call(request, ListSavedTopicsResponse.class);
                client.check(
                        response.errorCode(),
                        "listing saved topics",
                        response.errorMessage(),
                        Operation.ALTER.onCluster());
                return response;
            });
            topics.addAll(page.topics());
            problems.addAll(page.problems());
            cursor = page.cursor();
        }
        return new SavedTopics(topics, problems);
    }

    /**
     * Chooses topics of one cluster, by name. Of two with one name, it takes the one that was saved last.
     *
     * @param name null for all
     * @param clusterId null if only one cluster may match
     * @throws ClientException if nothing matches, or several clusters do
     */
    public List<Topic> choose(@Nullable String name, @Nullable String clusterId) {
        List<Topic> matching = topics.stream()
                .filter(topic -> name == null || topic.name().equals(name))
                .filter(topic -> clusterId == null || topic.clusterId().equals(clusterId))
                .toList();
        String what = name == null ? "topics" : "topic " + name;
        if (matching.isEmpty()) {
            throw ClientException.fatal("the object store has no " + what + " of "
                    + (clusterId == null ? "another cluster" : "cluster " + clusterId)
                    + (topics.isEmpty()
                            ? "; is remote.storage.url the old cluster's?"
                            : "; it has:" + clusters(topics)));
        }
        if (newestBy(matching, Topic::clusterId).size() > 1) {
            throw ClientException.fatal(
                    "several clusters have saved " + what + "; choose one with --from:" + clusters(matching));
        }
        return List.copyOf(newestBy(matching, Topic::name).values());
    }

    private static Map<String, Topic> newestBy(List<Topic> topics, Function<Topic, String> key) {
        return topics.stream()
                .collect(Collectors.toMap(key, Function.identity(), BinaryOperator.maxBy(BY_TIME), TreeMap::new));
    }

    /** A line for each cluster, the newest first. */
    private static String clusters(List<Topic> topics) {
        return newestBy(topics, Topic::clusterId).values().stream()
                .sorted(BY_TIME.reversed())
                .map(newest -> "\n  %s  settings last saved %s  %s"
                        .formatted(
                                newest.clusterId(),
                                Instant.ofEpochMilli(newest.savedMs()),
                                names(topics, newest.clusterId())))
                .collect(Collectors.joining());
    }

    private static String names(List<Topic> topics, String clusterId) {
        List<String> names = topics.stream()
                .filter(topic -> topic.clusterId().equals(clusterId))
                .map(Topic::name)
                .distinct()
                .sorted()
                .toList();
        return names.size() <= 5 ? String.join(", ", names) : names.size() + " topics";
    }
}
