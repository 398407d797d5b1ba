package io.flotilla.client.restore;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.text.Amounts;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * How recent some saved topics of one cluster are.
 *
 * @param newestRecordMs -1 if there is none, or the brokers cannot tell
 * @param origins the ids of the clusters from which it restored them
 * @param added the offsets that it has saved since. Likewise {@code addedAtOrigin}, which it lacks
 */
record BackupSummary(Source source, long newestRecordMs, List<String> origins, long added, long addedAtOrigin) {
    /** The backup that an operator most likely wants comes first. */
    static final Comparator<BackupSummary> BEST_FIRST = Comparator.comparing(BackupSummary::isStale)
            .thenComparing(BackupSummary::newestRecordMs, Comparator.reverseOrder())
            .thenComparing(BackupSummary::added, Comparator.reverseOrder())
            .thenComparingInt(summary -> summary.origins().size());

    /** Costs a few requests to the store for each partition. */
    static BackupSummary read(SavedTopics saved, Source source, List<Topic> topics) {
        List<DescribeSavedTopicResponse> all = topics.stream()
                .map(topic -> describe(saved.client(), topic, DescribeSavedTopicRequest.builder(), progress -> {}))
                .toList();
        Set<UUID> own = saved.topics().stream()
                .filter(topic -> Source.of(topic).equals(source))
                .map(Topic::topicId)
                .collect(Collectors.toSet());
        List<DescribeSavedTopicResponse> restored = all.stream()
                .filter(topic -> !topic.originClusterId().isEmpty() && !own.contains(topic.originTopicId()))
                .toList();
        return new BackupSummary(
                source,
                all.stream()
                        .mapToLong(DescribeSavedTopicResponse::newestRecordMs)
                        .max()
                        .orElse(-1),
                restored.stream()
                        .map(DescribeSavedTopicResponse::originClusterId)
                        .distinct()
                        .toList(),
                restored.stream().mapToLong(DescribeSavedTopicResponse::added).sum(),
                restored.stream()
                        .mapToLong(DescribeSavedTopicResponse::addedAtOrigin)
                        .sum());
    }

    /** A corrupt topic has no records here; its restore names the object. */
    static DescribeSavedTopicResponse describe(
            KafkaClient client, Topic topic, DescribeSavedTopicRequest.Builder checks, Consumer<String> show) {
        DescribeSavedTopicRequest request =
                checks.clusterId(topic.clusterId()).topicId(topic.topicId()).build();
        return LongRequests.call(client, request, DescribeSavedTopicResponse::progress, show, response -> {
            if (response.errorCode() != ErrorCode.INVALID_RECORD.code()) {
                client.check(
                        response.errorCode(),
                        "reading saved topic " + topic.name(),
                        response.errorMessage(),
                        Operation.ALTER.onCluster());
            }
        });
    }

    /** A rehearsal may have the newest record, from a test. A successor may lack the last few records of its origin. */
    private boolean isStale() {
        return addedAtOrigin > added;
    }

    String text() {
        return "newest record " + (newestRecordMs < 0 ? "-" : Instant.ofEpochMilli(newestRecordMs))
                + (origins.isEmpty() ? "" : "  restored from " + String.join(", ", origins))
                + (addedAtOrigin == 0 ? "" : ", and lacks " + Amounts.count(addedAtOrigin, "later record"));
    }
}
