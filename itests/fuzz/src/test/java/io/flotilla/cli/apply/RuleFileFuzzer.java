package io.flotilla.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.cli.options.CommandException;
import io.flotilla.client.SettingUnits;
import io.flotilla.fuzz.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The topic rules of a file for {@code flotilla apply} are refused with a message, or can be exported again. */
public final class RuleFileFuzzer {
    private RuleFileFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                - match: a.*
                  partitions: 1..4
                  total-partitions: 9
                  total-size: 1.5TiB
                  iceberg-table: a.*
                  settings: {retention.ms: [1h..7d, -1], retention.bytes: ..1GiB, cleanup.policy: compact}
                - {match: ".*", refuse: ask first}
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        List<TopicRule> rules;
        try {
            rules = TopicRulesSection.read(
                    YamlValue.documents(Source.read(Source.STANDARD_INPUT, new ByteArrayInputStream(input)))
                            .findFirst()
                            .orElseThrow());
        } catch (CommandException refused) {
            return;
        }
        List<Map<String, Object>> exported = TopicRulesSection.tree(rules);
        Fuzz.check(exported.size() == rules.size(), "the export lacks a rule");
        for (int i = 0; i < rules.size(); i++) {
            Object size = exported.get(i).get(TopicRule.TOTAL_SIZE);
            Fuzz.check(
                    SettingUnits.plain(TopicRule.TOTAL_SIZE, String.valueOf(size))
                            .equals(String.valueOf(rules.get(i).totalSize())),
                    "the export changes total-size");
        }
    }
}
