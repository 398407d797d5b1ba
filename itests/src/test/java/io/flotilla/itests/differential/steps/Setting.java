package io.flotilla.itests.differential.steps;

import io.flotilla.itests.differential.client.Dice;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/** A name and a value, which may be null, for the configuration APIs. */
record Setting(String name, String value) {
    /** Taken from Kafka, so that its next release brings its new settings along. */
    private static final List<String> TOPIC_NAMES = publicNames(LogConfig.configKeys());

    private static final List<String> GROUP_NAMES = publicNames(GroupConfig.CONFIG_DEF.configKeys());

    static final List<String> BROKER_NAMES = List.of(
            "log.retention.ms",
            "log.retention.bytes",
            "log.cleanup.policy",
            "message.max.bytes",
            "compression.type",
            "log.message.timestamp.type",
            "log.roll.ms",
            "log.cleaner.min.cleanable.ratio",
            "log.cleaner.delete.retention.ms",
            "log.retention.hours",
            "num.partitions",
            "auto.create.topics.enable",
            "node.id");

    private static final List<String> NUMBERS = List.of(
            "-3",
            "-2",
            "-1",
            "0",
            "1",
            "2",
            "9",
            "10",
            "18",
            "23",
            "100",
            "5000",
            "20000",
            "50000",
            "1048576",
            "2147483647",
            "2147483648",
            "9223372036854775807",
            "9223372036854775808",
            " 5000 ",
            "+5000",
            "0.5",
            "1e3");
    private static final List<String> WORDS = List.of(
            "",
            " ",
            "abc",
            "true",
            "FALSE",
            " true",
            "delete",
            "compact",
            "compact, delete",
            "delete,delete",
            "delete,",
            "Delete",
            "zstd",
            "none",
            "uncompressed",
            "LogAppendTime",
            "createtime",
            "*",
            "0:1",
            "0:1,1:1",
            "0:",
            "earliest",
            "by_duration:PT1H",
            "by_duration:-PT1H",
            "read_committed",
            "sticky",
            "rack,zone");

    private static List<String> publicNames(Map<String, ConfigDef.ConfigKey> keys) {
        return keys.values().stream()
                .filter(key -> !key.internalConfig)
                .map(key -> key.name)
                .sorted()
                .toList();
    }

    /** Draws a setting that changes how a topic takes records, but never deletes any. Some are invalid. */
    static Setting ofTopic(Dice dice) {
        return dice.mostly(
                dice.oneOf(
                        new Setting("cleanup.policy", dice.oneOf("compact", "delete", "compact,delete", "")),
                        new Setting(
                                "compression.type",
                                dice.oneOf("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")),
                        new Setting("max.message.bytes", dice.oneOf("1000", "1048588")),
                        new Setting("message.timestamp.type", dice.oneOf("CreateTime", "LogAppendTime")),
                        new Setting("message.timestamp.after.max.ms", dice.oneOf("3600000", "9223372036854775807")),
                        new Setting(
                                "message.timestamp.before.max.ms",
                                dice.oneOf("3600000", "9223372036854775807", "9223372036854775807")),
                        new Setting("min.insync.replicas", dice.oneOf("1", "2"))),
                new Setting("no.such.setting", "1"),
                new Setting("retention.ms", "abc"),
                new Setting("retention.ms", null));
    }

    static Stream<Setting> allValues(String name) {
        return Stream.concat(NUMBERS.stream(), WORDS.stream()).map(value -> new Setting(name, value));
    }

    static Stream<Setting> someValues(String name) {
        return Stream.of(null, "", "delete", "0:1", "5000", "-3").map(value -> new Setting(name, value));
    }

    boolean hasOddList() {
        return value != null && (value.isBlank() || value.endsWith(",") || value.equals("delete,delete"));
    }

    static List<String> names(byte resourceType) {
        return switch (resourceType) {
            case ConfigSteps.TOPIC -> TOPIC_NAMES;
            case ConfigSteps.GROUP -> GROUP_NAMES;
            case ConfigSteps.CLIENT_METRICS -> List.of("metrics", "interval.ms", "match");
            case ConfigSteps.BROKER_LOGGER -> List.of("no.such.logger");
            default -> BROKER_NAMES;
        };
    }

    /** Draws any setting of a type of resource, with any value. Only for requests that validate. */
    static Setting wild(Dice dice, byte resourceType) {
        String name = dice.mostly(dice.among(names(resourceType)), "no.such.setting");
        boolean numeric = name.matches(".*(ms|bytes|level|ratio|messages|replicas|limit|locks|lag|hours|partitions|id)")
                && !name.contains("throttled")
                && !name.contains("isolation");
        String value = dice.among(dice.mostly(numeric, !numeric) ? NUMBERS : WORDS);
        return new Setting(name, dice.chance(3) ? null : value);
    }
}
