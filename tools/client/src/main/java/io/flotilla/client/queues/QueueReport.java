package io.flotilla.client.queues;

import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.admin.KeptJobs;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import io.flotilla.wire.text.Amounts;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The blocked queues and the unsent letters in built-in topics, of all groups and topics that the user may describe. It takes one request to
 * each broker. Immutable.
 */
public final class QueueReport {
    public static final QueueReport EMPTY = new QueueReport(List.of());

    private final List<BlockedQueue> blocked;
    private final boolean keepsHidden;

    /** By the group's name in the topic. */
    private final Map<String, List<KeptJobs>> kept;

    /** The topics whose names hold only a short form of their group's id. */
    private final List<KeptJobs> shortened;

    private QueueReport(Collection<ListBlockedQueuesResponse> responses) {
        this.blocked = responses.stream()
                .flatMap(response -> BlockedQueue.in(response).stream())
                .sorted(Comparator.comparing(BlockedQueue::partition))
                .toList();
        this.keepsHidden = responses.stream().anyMatch(ListBlockedQueuesResponse::keepsHidden);
        this.kept =
                KeptJobs.merge(responses.stream()
                                .flatMap(response -> KeptJobs.in(response).stream())
                                .toList())
                        .stream()
                        .collect(Collectors.groupingBy(KeptJobs::group, TreeMap::new, Collectors.toList()));
        this.shortened =
                kept().stream().filter(jobs -> !jobs.isOf(jobs.group())).toList();
    }

    /** Asks every broker, and warns of those that do not answer. */
    public static QueueReport read(KafkaClient client) {
        return forRedrive(client, "");
    }

    /** Like {@link #read}, but empty for Kafka, which lacks the request. */
    public static QueueReport readIfSupported(KafkaClient client) {
        return client.retrying(() -> ClusterFormat.isFlotilla(client)) ? read(client) : EMPTY;
    }

    /** Like {@link #read}, and also finds out whether it {@link #keepsHidden}. */
    static QueueReport forRedrive(KafkaClient client, String group) {
        var request = ListBlockedQueuesRequest.builder().redriveOf(group).build();
        return new QueueReport(client.brokers()
                .askAll(probe -> probe.ask(request))
                .orWarn("the count of dead letters")
                .values());
    }

    /** Whether the redrive's group has unsent letters in built-in topics that the user may not describe. */
    boolean keepsHidden() {
        return keepsHidden;
    }

    /** Ordered by partition. */
    public List<BlockedQueue> blocked(String group) {
        return blocked.stream().filter(queue -> queue.group().equals(group)).toList();
    }

    /** Ordered by group and topic. Letters outlive their group, so some groups may not exist. */
    public List<KeptJobs> kept() {
        return kept.values().stream().flatMap(List::stream).toList();
    }

    public List<KeptJobs> kept(String group) {
        return Stream.concat(kept.getOrDefault(group, List.of()).stream(), shortened.stream())
                .filter(jobs -> jobs.isOf(group))
                .distinct()
                .toList();
    }

    /** Returns the letters of all other groups than these. */
    public List<KeptJobs> keptByOthers(Collection<String> groups) {
        Set<KeptJobs> own = groups.stream().flatMap(id -> kept(id).stream()).collect(Collectors.toSet());
        return kept().stream().filter(jobs -> !own.contains(jobs)).toList();
    }

    /** Counts a group's letters. */
    public long letters(String group) {
        return KeptJobs.total(kept(group));
    }

    /** Adds to the preview of these groups' deletion what becomes of their letters. */
    public Preview addTo(Preview deletion, List<String> groups) {
        List<String> keeping = groups.stream().filter(id -> letters(id) > 0).toList();
        if (keeping.isEmpty()) {
            return deletion;
        }
        return deletion.withNote("%s %s, which the deletion leaves. You can redrive or discard them afterwards, too."
                .formatted(
                        keeping.size() == 1
                                ? "Group " + keeping.getFirst() + " has"
                                : keeping.size() + " of the groups have",
                        Amounts.count(keeping.stream().mapToLong(this::letters).sum(), "dead letter")));
    }
}
