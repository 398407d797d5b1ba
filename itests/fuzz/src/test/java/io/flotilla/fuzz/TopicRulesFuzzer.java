package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.topicrules.AllowedValues;
import io.flotilla.broker.config.topicrules.TopicRule;
import java.util.List;
import java.util.stream.Stream;

/** Topic rules are refused with {@link IllegalArgumentException}, or allow each single value that they name. */
public final class TopicRulesFuzzer {
    private TopicRulesFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                [{"match": "a.*", "partitions": "1..4", "total-partitions": 9, "total-size": "1024", "iceberg-table": "a.*", "settings": {"retention.ms": ["5..", -1]}}, {"match": ".*", "refuse": "x"}]
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        List<TopicRule> rules;
        try {
            rules = TopicRule.parseAll(new String(input, UTF_8));
        } catch (IllegalArgumentException expected) {
            return;
        }
        for (TopicRule rule : rules) {
            Fuzz.check(
                    Stream.of(rule.totalPartitions(), rule.totalSize()).allMatch(total -> total == null || total >= 0),
                    "a total is negative");
            for (AllowedValues allowed : rule.settings()) {
                Fuzz.check(
                        allowed.choices().stream()
                                .allMatch(choice -> choice.contains(AllowedValues.RANGE) || allowed.allows(choice)),
                        "it refuses its own value");
            }
        }
    }
}
