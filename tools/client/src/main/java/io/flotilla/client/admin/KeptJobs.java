package io.flotilla.client.admin;

import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * How many jobs of a topic wait for a redrive in one of a share group's built-in dead-letter topics.
 *
 * @param group its id, or the short form of an id that does not fit into a topic's name
 * @param rejected whether workers rejected the jobs; otherwise they ran out of deliveries
 */
@NullMarked
public record KeptJobs(String group, String topic, boolean rejected, long count) {
    /** Returns those in one broker's response. */
    public static List<KeptJobs> in(ListBlockedQueuesResponse response) {
        return response.kept().stream()
                .map(kept -> new KeptJobs(kept.groupId(), kept.topic(), kept.rejected(), kept.letters()))
                .toList();
    }

    /** Orders several brokers' reports by group and topic. Two brokers report the same topic while its leader changes. */
    public static List<KeptJobs> merge(Collection<KeptJobs> reported) {
        return reported.stream()
                .collect(Collectors.toMap(
                        KeptJobs::letterTopic,
                        jobs -> jobs,
                        BinaryOperator.maxBy(Comparator.comparingLong(KeptJobs::count))))
                .values()
                .stream()
                .sorted(Comparator.comparing(KeptJobs::group)
                        .thenComparing(KeptJobs::topic)
                        .thenComparing(KeptJobs::rejected))
                .toList();
    }

    public static long total(Collection<KeptJobs> kept) {
        return kept.stream().mapToLong(KeptJobs::count).sum();
    }

    public boolean isOf(String groupId) {
        return builtIn().isOf(groupId);
    }

    /** The name of the topic that holds the letters. */
    public String letterTopic() {
        return builtIn().name();
    }

    private BuiltInDeadLetterTopic builtIn() {
        return new BuiltInDeadLetterTopic(topic, group, rejected);
    }
}
