package io.flotilla.client.deletion;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.LetterCopies;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The dead letters that go with the records of a trim. Brokers refuse the trim while they exist. For one thread. */
final class TrimmedLetters {
    /** @param lostJobs how many unsent letters of records that stay are in between */
    private record Part(LetterCopies copies, long lostJobs) {}

    private final KafkaClient client;
    private final List<Part> parts = new ArrayList<>();
    private final List<TopicPartition> unsearched = new ArrayList<>();

    /** @param below by partition, the offset below which the trim deletes */
    TrimmedLetters(KafkaClient client, String topic, Map<Integer, Long> below) {
        this.client = client;
        for (TopicPartition partition : LetterCopies.partitionsOf(new Topics(client).list(), topic)) {
            LetterCopies.find(client, partition, 0, below)
                    .ifPresentOrElse(copies -> add(copies, below), () -> unsearched.add(partition));
        }
    }

    private void add(LetterCopies copies, Map<Integer, Long> below) {
        if (copies.count() == 0) {
            return;
        }
        long sent = copies.others() == 0 ? 0 : sentBelow(copies);
        LetterCopies unsent = sent <= copies.startOffset()
                ? copies
                : LetterCopies.find(client, copies.partition(), sent, below).orElse(copies);
        parts.add(new Part(copies, unsent.others()));
    }

    /** Without the redrive's position, all letters count as unsent. */
    private long sentBelow(LetterCopies copies) {
        String redrive = RedriveGroups.of(copies.group());
        List<TopicPartition> partitions = List.of(copies.partition());
        try {
            return new CommittedOffsets(client, client.coordinator(redrive))
                    .read(redrive, partitions, TopicDirectory.covering(client, partitions))
                    .getOrDefault(copies.partition(), 0L);
        } catch (ClientException e) {
            return 0;
        }
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Throws {@link ClientException} if failed jobs would be lost whose records the trim keeps. */
    void requireNoOtherLoss() {
        for (Part part : parts) {
            if (part.lostJobs() > 0) {
                throw ClientException.fatal(
                        ("nothing was deleted: share group %s keeps %s of these records, which cannot be erased without %s of other records."
                                        + "\nRedrive the group first, or run `flotilla topic trim` with --discard-dead-letters to give up those jobs too.")
                                .formatted(
                                        part.copies().group(),
                                        Amounts.count(part.copies().count(), "dead letter"),
                                        Amounts.count(part.lostJobs(), "dead letter")));
            }
        }
    }

    Preview preview() {
        Preview preview = Preview.all(parts.stream()
                .map(part -> Preview.of("The trim erases %s of share group %s%s."
                        .formatted(
                                Amounts.count(part.copies().count(), "dead letter"),
                                part.copies().group(),
                                part.lostJobs() == 0
                                        ? ""
                                        : ", and " + Amounts.number(part.lostJobs()) + " more of other records")))
                .toList());
        for (TopicPartition partition : unsearched) {
            preview = preview.withNote("The trim leaves the dead letters in %s, whose leader runs an older release."
                    .formatted(partition.topic()));
        }
        return preview;
    }

    /** Returns where each partition of letters must start. */
    Map<TopicPartition, Long> newStarts() {
        return parts.stream()
                .map(Part::copies)
                .collect(Collectors.toMap(LetterCopies::partition, LetterCopies::endOffset));
    }
}
