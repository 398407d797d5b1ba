package io.flotilla.client.deletion;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Names the groups that lose unread records or offsets, the worst hit first. A failure becomes a note, so it blocks no deletion. */
final class ReaderLoss {
    private ReaderLoss() {}

    static Preview ofDeletion(KafkaClient client, List<MetadataResponse.Topic> topics) {
        return topics.isEmpty()
                ? Preview.HARMLESS
                : of(client, () -> new Groups(client).progressIn(topics), ReaderLoss::lag, ReaderLoss::lostOffsets);
    }

    static Preview ofTrim(
            KafkaClient client, Supplier<Groups.Progresses> readers, Map<TopicPartition, Trim.Step> steps) {
        ToLongFunction<Group> unread = group -> group.partitions().stream()
                .filter(progress -> steps.containsKey(progress.partition()))
                .mapToLong(progress -> unread(progress, Objects.requireNonNull(steps.get(progress.partition()))))
                .sum();
        return of(client, readers, unread, group -> lostRecords(group, unread.applyAsLong(group)));
    }

    private static Preview of(
            KafkaClient client,
            Supplier<Groups.Progresses> readers,
            ToLongFunction<Group> unread,
            Function<Group, Preview> loss) {
        try {
            Groups groups = new Groups(client);
            Groups.Progresses found = readers.get();
            Preview preview = Preview.all(found.groups().stream()
                    .sorted(Comparator.comparingLong(unread).reversed())
                    .map(loss)
                    .toList());
            if (!found.sawAll()) {
                preview = preview.withNote("Some groups could not be checked, and may lose unread records too.");
            }
            return groups.listsAll()
                    ? preview
                    : preview.withNote("Only the groups that you may describe were checked for unread records.");
        } catch (ClientException e) {
            return Preview.HARMLESS.withNote(
                    "The groups that lose unread records are unknown: " + e.getMessage() + ".");
        }
    }

    private static long lag(Group group) {
        return Objects.requireNonNullElse(group.lag(), 0L);
    }

    /** A group without a position may have yet to read the first record. A share group finishes records out of order. */
    private static long unread(Group.Progress progress, Trim.Step step) {
        long next =
                Objects.requireNonNullElse(progress.firstUnread(), Objects.requireNonNullElse(progress.offset(), 0L));
        long passed = Math.max(0, step.newStart() - Math.max(step.start(), next));
        return Math.min(passed, Objects.requireNonNullElse(progress.lag(), passed));
    }

    private static Preview lostRecords(Group group, long records) {
        return records == 0
                ? Preview.HARMLESS
                : Preview.of(
                        Preview.Loss.Kind.UNREAD_RECORDS,
                        "Group %s loses %s that it has not read.".formatted(group.id(), Preview.records(records)));
    }

    private static Preview lostOffsets(Group group) {
        List<String> topics = group.topics();
        String where = topics.size() == 1 ? "topic " + topics.get(0) : topics.size() + " of these topics";
        String unread =
                group.lacksLags() && lag(group) == 0 ? "may have records" : "has " + Preview.records(lag(group));
        return Preview.of(
                "Group %s loses its offsets in %s, where it %s left to read.".formatted(group.id(), where, unread));
    }
}
