package io.flotilla.client.deletion;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.LetterCopies;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The dead letters that go with the records of a trim. Brokers refuse the trim while they exist. For one thread. */
final class TrimmedLetters {
    private final List<LetterCopies> parts = new ArrayList<>();
    private final List<TopicPartition> unsearched = new ArrayList<>();

    /** @param below by partition, the offset below which the trim deletes */
    TrimmedLetters(KafkaClient client, String topic, Map<Integer, Long> below) {
        for (TopicPartition partition : LetterCopies.partitionsOf(new Topics(client).list(), topic)) {
            LetterCopies.find(client, partition, 0, below).ifPresentOrElse(parts::add, () -> unsearched.add(partition));
        }
        parts.removeIf(part -> part.count() == 0);
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Throws {@link ClientException} if failed jobs would be lost whose records the trim keeps. */
    void requireNoOtherLoss() {
        for (LetterCopies part : parts) {
            if (part.others() > 0) {
                throw ClientException.fatal(
                        ("nothing was deleted: share group %s keeps %s of these records, which cannot be erased without %s of other records."
                                        + "\nRedrive the group first, or run `flotilla topic trim` with --discard-dead-letters to give up those jobs too.")
                                .formatted(
                                        part.group(),
                                        Amounts.count(part.count(), "dead letter"),
                                        Amounts.count(part.others(), "dead letter")));
            }
        }
    }

    Preview preview() {
        Preview preview = Preview.all(parts.stream()
                .map(part -> Preview.of("The trim erases %s of share group %s%s."
                        .formatted(
                                Amounts.count(part.count(), "dead letter"),
                                part.group(),
                                part.others() == 0
                                        ? ""
                                        : ", and " + Amounts.number(part.others()) + " more of other records")))
                .toList());
        for (TopicPartition partition : unsearched) {
            preview = preview.withNote("The trim leaves the dead letters in %s, whose leader runs an older release."
                    .formatted(partition.topic()));
        }
        return preview;
    }

    /** Returns where each partition of letters must start. */
    Map<TopicPartition, Long> newStarts() {
        return parts.stream().collect(Collectors.toMap(LetterCopies::partition, LetterCopies::endOffset));
    }
}
