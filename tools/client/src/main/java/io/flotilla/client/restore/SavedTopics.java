package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.ListSavedTopicsResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Cluster;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.text.Uuids;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What this cluster could restore from its object store. Methods throw {@link ClientException}, also if a choice is not unique.
 *
 * @param problems about saved topics that cannot be read
 * @param limited whether the user may only undo deletions in this cluster
 */
public record SavedTopics(
        KafkaClient client, List<Topic> topics, List<Cluster> clusters, List<String> problems, boolean limited) {

    static final String SCHEMAS = "_schemas";

    private static final int MAX_NAMES = 5;

    /** The store's marks for a topic and for its dead letters are this close, unless they were deleted apart. */
    private static final long SAME_DELETION_MS = 60_000;

    /** Lists it all for an administrator. Other users must give a name, and get only this cluster's topics with that name. */
    public static SavedTopics read(KafkaClient client, @Nullable String name) {
        return read(client, name, false);
    }

    static SavedTopics read(KafkaClient client, @Nullable String name, boolean forRescue) {
        client.retry(() -> ClusterFormat.require(client));
        // Revisions come in order, and the last one counts.
        Map<UUID, Topic> topics = new LinkedHashMap<>();
        Map<UUID, Cluster> clusters = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        ListSavedTopicsResponse page;
        String cursor = "";
        do {
            page = page(client, new ListSavedTopicsRequest(cursor, true, forRescue, name == null ? "" : name));
            page.topics().forEach(topic -> topics.put(topic.topicId(), topic));
            page.clusters().forEach(cluster -> clusters.put(cluster.backupId(), cluster));
            problems.addAll(page.problems());
            cursor = page.cursor();
        } while (cursor != null);
        return new SavedTopics(
                client, List.copyOf(topics.values()), List.copyOf(clusters.values()), problems, page.limited());
    }

    private static ListSavedTopicsResponse page(KafkaClient client, ListSavedTopicsRequest request) {
        return LongRequests.call(client, request, ListSavedTopicsResponse::progress, progress -> {}, response -> {
            boolean named = !request.name().isEmpty();
            RestoreErrors.check(
                    client,
                    response.errorCode(),
                    named ? "restoring topic " + request.name() : "listing saved topics",
                    response.errorMessage());
        });
    }

    /**
     * Chooses topics of one cluster. Of two with one name, it takes the one from the best backup.
     *
     * @param name null for all that were not deleted
     * @param from the id of a cluster, backup or topic; null if only one cluster may match
     */
    public List<Topic> choose(@Nullable String name, @Nullable String from) {
        List<Topic> found = topics.stream()
                .filter(topic -> name == null ? !isDeleted(topic) : topic.name().equals(name))
                .filter(topic -> Source.of(topic).matches(from)
                        || Uuids.text(topic.topicId()).equals(from))
                .toList();
        List<Topic> matching = preferring(found, topic -> !isSchemas(topic));
        String what = name == null ? "topics" : "topic " + name;
        if (matching.isEmpty()) {
            throw ClientException.fatal(
                    nothing(what, from).getMessage()
                            + (name == null
                                    ? ""
                                    : "\na deleted topic stays there only for remote.storage.delete.delay.ms"
                                            + "\nif the topic exists, or its backup was switched off, add --as NAME --with-deleted"));
        }
        if (matching.stream().map(Topic::clusterId).distinct().count() > 1) {
            // A deleted topic counts too: it may have the newest records.
            Map<Source, List<Topic>> bySource = matching.stream()
                    .collect(Collectors.groupingBy(Source::of, LinkedHashMap::new, Collectors.toList()));
            throw several(
                    what, rank(List.copyOf(bySource.keySet()), source -> bySource.getOrDefault(source, List.of())));
        }
        // A predecessor with this cluster's id must not hide what this cluster deleted.
        List<Topic> candidates = preferring(matching, topic -> topic.own() || !isDeleted(topic));
        if (candidates.size() > 1 && candidates.stream().anyMatch(SavedTopics::isDeleted)) {
            throw ClientException.fatal("the object store has several topics " + name + "; choose one with --from:"
                    + candidates.stream()
                            .sorted(Comparator.comparingLong(Topic::savedMs))
                            .map(SavedTopics::line)
                            .collect(Collectors.joining()));
        }
        List<Source> sharingId = candidates.stream().map(Source::of).distinct().toList();
        if (sharingId.size() == 1) {
            return newestByName(candidates);
        }
        Map<String, Topic> best = new TreeMap<>();
        for (BackupSummary backup : rank(sharingId, this::topicsOf)) {
            topicsOf(backup.source()).stream()
                    .filter(candidates::contains)
                    .forEach(topic -> best.putIfAbsent(topic.name(), topic));
        }
        return List.copyOf(best.values());
    }

    /** Adds the built-in dead-letter topics that belonged to the chosen topics, and not to others of their names. */
    public List<Topic> withDeadLetters(List<Topic> chosen) {
        Map<String, Topic> byName = new LinkedHashMap<>();
        chosen.forEach(topic -> byName.put(topic.name(), topic));
        List<Topic> letters = topics.stream()
                .filter(topic -> BuiltInDeadLetterTopic.parse(topic.name())
                        .map(builtIn -> byName.get(builtIn.source()))
                        .filter(source -> belongsTo(topic, source))
                        .isPresent())
                .toList();
        newestByName(letters).forEach(topic -> byName.putIfAbsent(topic.name(), topic));
        return List.copyOf(byName.values());
    }

    private boolean belongsTo(Topic letters, Topic source) {
        long nowMs = System.currentTimeMillis();
        long gapMs = deletionGapMs(letters, source, nowMs);
        return gapMs <= SAME_DELETION_MS
                && topics.stream()
                        .noneMatch(other ->
                                other.name().equals(source.name()) && deletionGapMs(letters, other, nowMs) < gapMs);
    }

    private static long deletionGapMs(Topic one, Topic other, long nowMs) {
        return Source.of(one).equals(Source.of(other)) && isDeleted(one) == isDeleted(other)
                ? Math.abs(deletedMs(one, nowMs) - deletedMs(other, nowMs))
                : Long.MAX_VALUE;
    }

    /** A topic that was deleted a moment ago has no mark yet. */
    private static long deletedMs(Topic topic, long nowMs) {
        return topic.own() && topic.deletedMs() == 0 ? nowMs : topic.deletedMs();
    }

    /** A restore writes the schemas again, so their times say nothing. */
    private List<BackupSummary> rank(List<Source> sources, Function<Source, List<Topic>> compared) {
        return sources.stream()
                .sorted(Comparator.comparingLong(this::savedMs).reversed())
                .map(source -> BackupSummary.read(
                        this,
                        source,
                        compared.apply(source).stream()
                                .filter(topic -> !isSchemas(topic))
                                .toList()))
                .sorted(BackupSummary.BEST_FIRST)
                .toList();
    }

    /** Chooses a whole cluster. One without topics, such as that of an abandoned attempt, counts only if there is no other. */
    public Source chooseCluster(@Nullable String from) {
        List<Source> found = preferring(
                sources().stream().filter(source -> source.matches(from)).toList(),
                source -> !topicsOf(source).isEmpty() || stateOf(source).anyMatch(cluster -> cluster.topics() > 0));
        if (found.size() != 1) {
            throw found.isEmpty() ? nothing("backup", from) : several("a backup", rank(found, this::topicsOf));
        }
        return found.get(0);
    }

    /** The topics of a cluster that were not deleted, by name. */
    List<Topic> topicsOf(Source source) {
        return newestByName(topics.stream()
                .filter(topic -> Source.of(topic).equals(source) && !isDeleted(topic))
                .toList());
    }

    static boolean isSchemas(Topic topic) {
        return topic.name().equals(SCHEMAS)
                && !isDeleted(topic)
                && Source.of(topic).hasState();
    }

    private static boolean isDeleted(Topic topic) {
        return topic.own() || topic.deletedMs() != 0;
    }

    static <T> List<T> preferring(List<T> all, Predicate<T> preferred) {
        return all.stream().anyMatch(preferred) ? all.stream().filter(preferred).toList() : all;
    }

    private static List<Topic> newestByName(List<Topic> topics) {
        Map<String, Topic> newest = new TreeMap<>();
        topics.stream()
                .sorted(Comparator.comparingLong(Topic::savedMs))
                .forEach(topic -> newest.put(topic.name(), topic));
        return List.copyOf(newest.values());
    }

    private List<Source> sources() {
        return Stream.concat(
                        clusters.stream().map(cluster -> new Source(cluster.clusterId(), cluster.backupId())),
                        topics.stream().filter(topic -> !topic.own()).map(Source::of))
                .distinct()
                .toList();
    }

    private Stream<Cluster> stateOf(Source source) {
        return clusters.stream().filter(cluster -> cluster.backupId().equals(source.backupId()));
    }

    private ClientException nothing(String what, @Nullable String from) {
        if (limited) {
            return ClientException.fatal("the object store has no deleted " + what + (from == null ? "" : " of " + from)
                    + "; only an administrator can restore from another cluster");
        }
        List<Source> all = Stream.concat(sources().stream(), topics.stream().map(Source::of))
                .distinct()
                .toList();
        return ClientException.fatal(
                "the object store has no " + what + " of " + (from == null ? "another cluster" : "cluster " + from)
                        + (all.isEmpty()
                                ? "; is remote.storage.url or remote.storage.restore.url the old cluster's?"
                                : "; it has:" + lines(rank(all, this::topicsOf))));
    }

    private ClientException several(String what, List<BackupSummary> ranked) {
        return ClientException.fatal(
                "several clusters have saved " + what + "; choose one with --from:" + lines(ranked));
    }

    /** A line for each cluster. */
    private String lines(List<BackupSummary> ranked) {
        boolean sharesIds = ranked.stream()
                        .map(backup -> backup.source().clusterId())
                        .distinct()
                        .count()
                < ranked.size();
        StringBuilder lines = new StringBuilder();
        for (BackupSummary backup : ranked) {
            Source source = backup.source();
            String id = sharesIds
                    ? Uuids.text(source.backupId()) + " (cluster " + source.clusterId() + ")"
                    : source.clusterId();
            lines.append("\n  %s  %s\n    settings last saved %s  %s"
                    .formatted(id, backup.text(), Instant.ofEpochMilli(savedMs(source)), names(source)));
        }
        return lines.toString();
    }

    private static String line(Topic topic) {
        String deleted = topic.deletedMs() == 0
                ? "just now"
                : Instant.ofEpochMilli(topic.deletedMs()).toString();
        return "\n  " + Uuids.text(topic.topicId())
                + (isDeleted(topic) ? "  deleted " + deleted : "  of an earlier cluster");
    }

    private long savedMs(Source source) {
        return Stream.concat(
                        stateOf(source).map(Cluster::savedMs),
                        topics.stream()
                                .filter(topic -> Source.of(topic).equals(source))
                                .map(Topic::savedMs))
                .reduce(0L, Math::max);
    }

    private String names(Source source) {
        List<String> names = topics.stream()
                .filter(topic -> Source.of(topic).equals(source))
                .map(topic -> topic.name() + (isDeleted(topic) ? " (deleted)" : ""))
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() || names.size() > MAX_NAMES ? names.size() + " topics" : String.join(", ", names);
    }
}
