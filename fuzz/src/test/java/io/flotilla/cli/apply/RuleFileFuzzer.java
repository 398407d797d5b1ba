package io.flotilla.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.cli.options.CommandException;
import io.flotilla.fuzz.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/** The topic rules of a file for {@code flotilla apply} are refused with a message, or can be exported again. */
public final class RuleFileFuzzer {
    private RuleFileFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                - match: a.*
                  partitions: 1..4
                  settings: {retention.ms: [1h..7d, -1], retention.bytes: ..1GiB, cleanup.policy: compact}
                - {match: ".*", refuse: ask first}
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        List<TopicRule> rules;
        try {
            rules = TopicRulesSection.read(
                    YamlValue.documents(Source.read(Source.STANDARD_INPUT, new ByteArrayInputStream(input)))
                            .get(0));
        } catch (CommandException refused) {
            return;
        }
        Fuzz.check(TopicRulesSection.tree(rules).size() == rules.size(), "the export lacks a rule");
    }
}
