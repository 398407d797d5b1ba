package io.flotilla.client.backup;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.LetterCopies;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBackupResponse.Partition;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.VerifyBackupRequest;
import io.flotilla.wire.message.VerifyBackupResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The objects and dead letters that still hold records below their partitions' log starts, as the leaders report them.
 *
 * @param hasDeletions whether any checked partition has a log start above 0
 * @param unchecked the partitions whose leader is down, cannot list the store, or runs a release without this check, and what is no longer saved
 */
public record ErasureReport(boolean hasDeletions, List<Remnant> remnants, List<String> unchecked) {
    public static final String DEAD_LETTERS = "DEAD_LETTERS";

    /**
     * The objects of a partition that stay for one reason.
     *
     * @param reason such as {@code UNDO_WINDOW}. For {@link #DEAD_LETTERS}, the objects are letters, and the key is their topic
     * @param description the reason in words
     * @param key of the object that stays longest
     * @param until when that object is gone at the latest; null if nothing limits it
     */
    public record Remnant(
            String topic,
            int partition,
            long logStartOffset,
            int objects,
            String reason,
            String description,
            String key,
            @Nullable Instant until) {}

    /**
     * Asks each partition's leader once. A failure leaves the partition unchecked.
     *
     * @param unsaved see {@link ClusterBackup#unsavedWithObjects}
     */
    public static ErasureReport read(KafkaClient client, List<TopicBackup> topics, List<String> unsaved) {
        boolean hasDeletions = false;
        List<Remnant> remnants = new ArrayList<>();
        List<String> unchecked = new ArrayList<>(unsaved);
        Set<Integer> silent = new HashSet<>();
        List<MetadataResponse.Topic> all = new Topics(client).list();
        for (TopicBackup topic : topics) {
            Map<Integer, Long> starts = new TreeMap<>();
            for (int partition = 0; partition < topic.partitions(); partition++) {
                VerifyBackupResponse answer =
                        ask(client, topic.reports().get(partition), silent).orElse(null);
                if (answer == null) {
                    unchecked.add(topic.name() + "-" + partition);
                } else {
                    hasDeletions |= answer.logStartOffset() > 0;
                    remnants.addAll(remnantsOf(topic.name(), partition, answer));
                    starts.put(partition, answer.logStartOffset());
                }
            }
            starts.values().removeIf(start -> start == 0);
            for (TopicPartition letters :
                    starts.isEmpty() ? List.<TopicPartition>of() : LetterCopies.partitionsOf(all, topic.name())) {
                findCopies(client, letters, starts)
                        .ifPresentOrElse(
                                copies ->
                                        remnantOf(topic.name(), starts, copies).ifPresent(remnants::add),
                                () -> unchecked.add(letters.toString()));
            }
        }
        return new ErasureReport(hasDeletions, remnants, unchecked);
    }

    private static Optional<LetterCopies> findCopies(
            KafkaClient client, TopicPartition letters, Map<Integer, Long> starts) {
        try {
            return LetterCopies.find(client, letters, 0, starts);
        } catch (ClientException e) {
            return Optional.empty();
        }
    }

    /** One entry stands for all partitions of the topic, and names the first that has such a letter. */
    private static Optional<Remnant> remnantOf(String topic, Map<Integer, Long> starts, LetterCopies copies) {
        return copies.sources().stream()
                .findFirst()
                .map(partition -> new Remnant(
                        topic,
                        partition,
                        starts.getOrDefault(partition, 0L),
                        (int) Math.min(copies.count(), Integer.MAX_VALUE),
                        DEAD_LETTERS,
                        "retention spares them; to erase them, trim the topic to that offset",
                        copies.partition().topic(),
                        null));
    }

    /** @param silent the brokers that have failed to answer, and get no further request */
    private static Optional<VerifyBackupResponse> ask(
            KafkaClient client, @Nullable Partition report, Set<Integer> silent) {
        if (report == null || report.leaderId() < 0 || silent.contains(report.leaderId())) {
            return Optional.empty();
        }
        VerifyBackupRequest request = VerifyBackupRequest.builder()
                .topicId(report.topicId())
                .partition(report.partition())
                .onlyErasure(true)
                .build();
        try {
            VerifyBackupResponse answer = client.call(report.leaderId(), request);
            while (!answer.progress().isEmpty()) {
                answer = client.call(report.leaderId(), request);
            }
            return Optional.of(answer)
                    .filter(last -> last.errorCode() == ErrorCode.NONE.code() && last.logStartOffset() >= 0);
        } catch (ClientException e) {
            silent.add(report.leaderId());
            return Optional.empty();
        }
    }

    private static List<Remnant> remnantsOf(String topic, int partition, VerifyBackupResponse answer) {
        return answer.remnants().stream()
                .map(each -> new Remnant(
                        topic,
                        partition,
                        answer.logStartOffset(),
                        each.objects(),
                        each.reason(),
                        each.description(),
                        each.key(),
                        each.untilMs() < 0 ? null : Instant.ofEpochSecond(each.untilMs() / 1_000 + 1)))
                .toList();
    }

    /** Whether no object or dead letter of these topics holds a record below its log's start. */
    public boolean isComplete() {
        return remnants.isEmpty() && unchecked.isEmpty();
    }
}
