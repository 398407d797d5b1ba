package io.flotilla.client.topics;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.FindLettersResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The dead letters that copy some records, in one partition of a built-in dead-letter topic. Methods throw {@link ClientException}.
 *
 * @param sources the partitions that the records are from
 * @param startOffset where the search began
 * @param endOffset follows the last of these letters; the start offset if there are none
 */
@NullMarked
public record LetterCopies(
        TopicPartition partition, long count, SortedSet<Integer> sources, long startOffset, long endOffset) {
    /** Returns the partitions of the built-in topics that copy a topic's jobs, as far as the user may see them. */
    public static List<TopicPartition> partitionsOf(List<MetadataResponse.Topic> all, String source) {
        return new TopicDirectory(all.stream()
                        .filter(topic -> BuiltInDeadLetterTopic.parse(topic.name())
                                .filter(builtIn ->
                                        !builtIn.rejected() && builtIn.source().equals(source))
                                .isPresent())
                        .toList())
                .partitions();
    }

    /**
     * Has the partition's leader search from an offset on. Returns nothing if it runs a release that cannot.
     *
     * @param below by partition of the jobs' topic, the offset below which the records are
     */
    public static Optional<LetterCopies> find(
            KafkaClient client, TopicPartition partition, long fromOffset, Map<Integer, Long> below) {
        List<FindLettersRequest.Bound> bounds = below.entrySet().stream()
                .map(each -> new FindLettersRequest.Bound(each.getKey(), each.getValue()))
                .toList();
        return client.retrying(() -> {
            int leader = TopicDirectory.covering(client, List.of(partition)).leader(partition);
            return client.connection(leader).supportsFormat(FormatGate.LETTERS_FOLLOW_JOBS.since())
                    ? Optional.of(search(client, leader, partition, fromOffset, bounds))
                    : Optional.empty();
        });
    }

    private static LetterCopies search(
            KafkaClient client,
            int leader,
            TopicPartition partition,
            long fromOffset,
            List<FindLettersRequest.Bound> bounds) {
        long start = fromOffset;
        long count = 0;
        SortedSet<Integer> sources = new TreeSet<>();
        long lastFound = -1;
        long end = Long.MAX_VALUE;
        for (long next = fromOffset; next < end; ) {
            FindLettersResponse part =
                    client.call(leader, new FindLettersRequest(partition.topic(), partition.partition(), next, bounds));
            client.check(
                    part.errorCode(), "searching " + partition, null, Operation.DESCRIBE.onTopic(partition.topic()));
            start = next == fromOffset ? Math.max(start, part.startOffset()) : start;
            count += part.found();
            sources.addAll(part.partitions());
            lastFound = Math.max(lastFound, part.lastFound());
            // A part without progress has reached the letters that are not committed.
            end = part.nextOffset() > next ? Math.min(end, part.endOffset()) : next;
            next = part.nextOffset();
        }
        return new LetterCopies(partition, count, sources, start, Math.max(start, lastFound + 1));
    }

    /** How many letters of other records precede the last of these. A log loses only its oldest records, so they would go too. */
    public long others() {
        return endOffset - startOffset - count;
    }

    /** The share group's id, or its short form. */
    public String group() {
        return BuiltInDeadLetterTopic.parse(partition.topic()).orElseThrow().group();
    }
}
