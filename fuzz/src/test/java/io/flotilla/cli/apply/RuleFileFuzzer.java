package io.flotilla.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.cli.options.CommandException;
import io.flotilla.fuzz.Fuzz;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The topic rules of a file for {@code flotilla apply} are refused with a message, or can be exported again. */
public final class RuleFileFuzzer {
    private static final Path FILE = Path.of("topic-rules.yaml");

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
            rules = TopicRulesSection.read(YamlValue.read(Files.write(FILE, input)));
        } catch (CommandException refused) {
            return;
        }
        Fuzz.check(TopicRulesSection.tree(rules).size() == rules.size(), "the export lacks a rule");
    }
}
