package io.flotilla.cli.mirror.check;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.read.KafkaSettings;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.broker.mirror.rules.ShortTombstones;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import io.flotilla.wire.message.MetadataResponse.Topic;
import io.flotilla.wire.text.Amounts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Topic and broker settings that Flotilla refuses, ignores or treats differently. */
final class SettingChecks {
    private static final int TOPICS_PER_REQUEST = 200;
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte DEFAULT_SOURCE = 5;
    private static final List<String> TIERING_KEYS =
            List.of("remote.storage.enable", "redpanda.remote.read", "confluent.tier.enable");
    private static final Set<String> TOKEN_KEYS = Set.of("delegation.token.secret.key", "delegation.token.master.key");

    private SettingChecks() {}

    static void checkTopics(Source source, DoubleConsumer progress) {
        List<Topic> all = source.topics();
        for (int from = 0; from < all.size(); from += TOPICS_PER_REQUEST) {
            progress.accept((double) from / all.size());
            List<Topic> some = all.subList(from, Math.min(all.size(), from + TOPICS_PER_REQUEST));
            try {
                checkTopics(source, some.stream().collect(Collectors.toMap(Topic::name, Function.identity())));
            } catch (ClientException e) {
                all.subList(from, all.size()).forEach(topic -> unread(source, topic.name(), e));
                return;
            }
        }
    }

    private static void checkTopics(Source source, Map<String, Topic> topics) {
        DescribeConfigsRequest request = request(TOPIC, List.copyOf(topics.keySet()));
        DescribeConfigsResponse response =
                source.client().retrying(() -> source.client().call(request));
        for (DescribeConfigsResponse.Resource result : response.results()) {
            Topic topic = topics.get(result.resourceName());
            if (result.errorCode() != ErrorCode.NONE.code()) {
                ErrorCode error = ErrorCode.of(result.errorCode());
                unread(source, result.resourceName(), ClientException.of(error, "describing them", null));
            } else if (topic != null) {
                checkCopying(topic.name(), result.configs(), source.findings());
                checkMeaning(topic, result.configs(), source.findings());
            }
        }
    }

    private static void unread(Source source, String topic, ClientException cause) {
        source.unread(
                "the settings of topics, which a link needs too",
                Source.onEachTopic(Operation.DESCRIBE_CONFIGS),
                topic,
                cause);
    }

    private static void checkCopying(String topic, List<Config> configs, Findings findings) {
        MirroredSettings settings = MirroredSettings.of(configs);
        settings.refused().forEach(setting -> add(Level.PROBLEM, "topic-setting-refused", setting, topic, findings));
        settings.ignored().forEach(setting -> add(Level.NOTE, "topic-setting-ignored", setting, topic, findings));
        ShortTombstones.of(settings)
                .ifPresent(found -> findings.add(
                        found.isCritical() ? Level.PROBLEM : Level.WARNING,
                        "short-tombstone-retention",
                        Findings.sentence(found.problem()),
                        Findings.sentence(ShortTombstones.ADVICE),
                        topic));
        DefaultChecks.checkTopic(topic, configs, settings, findings);
    }

    private static void add(
            Level level, String kind, MirroredSettings.Skipped setting, String topic, Findings findings) {
        findings.add(
                level,
                kind,
                "A link does not copy the topic setting " + setting.name() + ": " + setting.reason() + ".",
                Findings.sentence(setting.advice()),
                topic);
    }

    private static void checkMeaning(Topic topic, List<Config> configs, Findings findings) {
        Map<String, String> values = new HashMap<>();
        configs.stream()
                .filter(config -> config.value() != null)
                .forEach(config -> values.put(config.name(), config.value().strip()));
        checkMinInSync(topic, values.getOrDefault("min.insync.replicas", ""), findings);
        if (Boolean.parseBoolean(values.get("unclean.leader.election.enable"))) {
            findings.add(
                    Level.WARNING,
                    "unclean-election",
                    "unclean.leader.election.enable=true: here a partition without a majority waits for an operator."
                            + " An unclean election at the source stops the mirror.",
                    "Turn it off at the source while you mirror, and read docs/operate/recovery.md.",
                    topic.name());
        }
        if (TIERING_KEYS.stream().map(values::get).anyMatch(Boolean::parseBoolean)) {
            findings.add(
                    Level.WARNING,
                    "tiered-topic",
                    "These topics are tiered. A link copies their remote records too, which the disk estimate lacks.",
                    "Set up tiered storage first (docs/operate/tiered-storage.md), or add their remote size.",
                    topic.name());
        }
        if (Boolean.parseBoolean(values.get("confluent.key.schema.validation"))
                || Boolean.parseBoolean(values.get("confluent.value.schema.validation"))) {
            findings.add(
                    Level.WARNING,
                    "schema-validation",
                    "These topics have schema validation. Their mirrors do not, so after a promotion they take any record.",
                    "Bring the schemas (docs/develop/schemas.md), and turn validation on before you promote.",
                    topic.name());
        }
    }

    private static void checkMinInSync(Topic topic, String text, Findings findings) {
        int factor = TopicChecks.replicationFactor(topic);
        int majority = factor / 2 + 1;
        int minimum = text.matches("\\d{1,9}") ? Math.min(factor, Integer.parseInt(text)) : majority;
        if (minimum != majority) {
            findings.add(
                    Level.NOTE,
                    "min-insync-replicas",
                    "min.insync.replicas=%s with %s: here every write needs a majority, %d, whatever acks says."
                            .formatted(text, Amounts.count(factor, "replica"), majority),
                    minimum < majority
                            ? "Plan maintenance so that a majority stays up."
                            : "A higher value also makes acks=all wait for more replicas; lower it unless you need that.",
                    topic.name());
        }
    }

    static void checkBrokers(Source source) {
        source
                .readBrokers(
                        "broker settings, which also show whether delegation tokens are on",
                        Operation.DESCRIBE_CONFIGS.onCluster(),
                        SettingChecks::brokerConfigs)
                .values()
                .stream()
                .flatMap(List::stream)
                .forEach(config -> {
                    DefaultChecks.checkBroker(config, source.findings());
                    if (config.configSource() != DEFAULT_SOURCE) {
                        checkBrokerSetting(config, source.findings());
                    }
                });
    }

    private static List<Config> brokerConfigs(BrokerProbe probe) {
        DescribeConfigsResponse.Resource result = probe.askPatiently(
                        request(BROKER, List.of(Integer.toString(probe.id()))))
                .results()
                .get(0);
        ClientException.check(result.errorCode(), "describing them", result.errorMessage());
        return result.configs();
    }

    private static void checkBrokerSetting(Config config, Findings findings) {
        String name = config.name();
        Property<?> property = BrokerSettings.find(name);
        if (TOKEN_KEYS.contains(name)) {
            findings.add(
                    Level.WARNING,
                    "delegation-tokens",
                    "Delegation tokens are on at the source. Flotilla has none.",
                    "Give their users SCRAM passwords, certificates or OAuth tokens.",
                    name);
            return;
        }
        String refusal = property == null ? "Flotilla does not know them" : refusal(property, config);
        if (!refusal.isEmpty()) {
            findings.add(
                    Level.WARNING,
                    "broker-setting-refused",
                    "A broker does not start with these settings: " + refusal + ".",
                    "Leave them out of Flotilla's properties, or change them; see docs/reference/configuration.md.",
                    name);
        } else if (property != null && property.doc().startsWith(Property.NO_EFFECT)) {
            findings.add(
                    Level.NOTE,
                    "broker-setting-ignored",
                    "These broker settings have no effect here.",
                    "Leave them out of Flotilla's properties; a broker that starts with them logs why.",
                    name);
        }
    }

    /** Returns why a broker refuses the value, or the empty text. The source hides the values of secrets. */
    private static String refusal(Property<?> property, Config config) {
        KafkaSettings.Row row = KafkaSettings.find(config.name());
        boolean unsafe = row != null && row.unsafe() && property.doc().contains(row.reason());
        if (config.value() == null) {
            return row != null && unsafe ? row.reason() : "";
        }
        try {
            property.parse(config.value());
            return "";
        } catch (IllegalArgumentException e) {
            return row != null && unsafe ? row.reason() : String.valueOf(e.getMessage());
        }
    }

    private static DescribeConfigsRequest request(byte type, List<String> names) {
        return DescribeConfigsRequest.builder()
                .resources(names.stream()
                        .map(name -> new DescribeConfigsRequest.Resource(type, name, null))
                        .toList())
                .build();
    }
}
