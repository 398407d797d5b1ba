package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.text.Amounts;
import java.math.BigInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Judges a change against a rule's totals. Only growth can break one, so topics that are over a total can still shrink. */
@NullMarked
final class TotalsCheck {

    private TotalsCheck() {}

    /** Returns what a change breaks, given what the rule's topics use before it. */
    static Stream<String> violations(TopicRule rule, TopicUse used, TopicUse added) {
        return Stream.concat(partitions(rule, used, added), size(rule, used, added));
    }

    private static Stream<String> partitions(TopicRule rule, TopicUse used, TopicUse added) {
        Long max = rule.totalPartitions();
        if (max == null || added.partitions() <= 0 || used.partitions() + added.partitions() <= max) {
            return Stream.empty();
        }
        return Stream.of(("%s %d, the rule's topics have %d, and this adds %d."
                        + " Use fewer partitions, delete a topic, or ask an administrator to raise the total")
                .formatted(RefusalPhrases.TOTAL_PARTITIONS, max, used.partitions(), added.partitions()));
    }

    private static Stream<String> size(TopicRule rule, TopicUse used, TopicUse added) {
        Long max = rule.totalSize();
        // Any limit is smaller than none.
        if (max == null || added.unlimitedReplicas() < 0) {
            return Stream.empty();
        }
        String use = "%s %s, the settings of the rule's topics allow %s"
                .formatted(RefusalPhrases.TOTAL_SIZE, Amounts.bytes(max), Amounts.bytes(used.cappedBytes()));
        if (added.unlimitedReplicas() > 0) {
            return Stream.of(use + ", and this topic would grow without a limit."
                    + " Set retention.bytes with cleanup.policy=delete; in Kafka Streams, set topic.retention.bytes");
        }
        if (added.bytes().signum() <= 0 || used.plus(added).bytes().compareTo(BigInteger.valueOf(max)) <= 0) {
            return Stream.empty();
        }
        return Stream.of(use + ", and this adds " + Amounts.bytes(added.cappedBytes())
                + " (each replica of each partition counts retention.bytes, plus the bytes of a hold)."
                + " Lower these, delete a topic, or ask an administrator to raise the total");
    }
}
