package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.ExplicitReset;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads and changes the settings of topics, groups, subscriptions and brokers. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class Configs {
    private static final Pattern NAMED_RIGHT =
            Pattern.compile("[^']* needs (READ|WRITE|CREATE) on (topic|group) '(.*)'");
    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private final KafkaClient client;

    public Configs(KafkaClient client) {
        this.client = client;
    }

    /** What has settings. */
    public enum Resource {
        TOPIC("topic", 2, 1),
        GROUP("group", 32, 8),
        /** To clients' metrics. */
        SUBSCRIPTION("subscription", 16, 7),
        BROKER("broker", 4, 2),
        /** Its name is empty. */
        ALL_BROKERS("all brokers", 4, 3);

        private final String word;
        private final byte code;

        /** The config source of a value that was set on the resource itself. */
        private final byte ownSource;

        Resource(String word, int code, int ownSource) {
            this.word = word;
            this.code = (byte) code;
            this.ownSource = (byte) ownSource;
        }

        /** Whether the resource itself holds a value. One that brokers describe as a default to reconcilers shows only in the synonyms. */
        public boolean stores(DescribeConfigsResponse.Config config) {
            return config.configSource() == ownSource
                    || config.synonyms().stream().anyMatch(synonym -> synonym.source() == ownSource);
        }

        private Right right(Operation operation, String name) {
            return switch (this) {
                case TOPIC -> operation.onTopic(name);
                case GROUP -> operation.onGroup(name);
                case SUBSCRIPTION, BROKER, ALL_BROKERS -> operation.onCluster();
            };
        }
    }

    /**
     * A setting with its effective value.
     *
     * @param value null if it has none, or is secret
     * @param own whether it was set on this topic or group; otherwise it is a default
     */
    public record Setting(String name, @Nullable String value, boolean own) {}

    /**
     * Settings that change together or not at all.
     *
     * @param reset the names of those that go back to their defaults
     */
    public record Change(Map<String, String> set, List<String> reset) {
        public boolean isEmpty() {
            return set.isEmpty() && reset.isEmpty();
        }
    }

    /** Returns all settings, ordered by name. */
    public List<Setting> describe(Resource type, String name) {
        return entries(type, name).stream()
                .map(config -> new Setting(config.name(), config.value(), type.stores(config)))
                .sorted(Comparator.comparing(Setting::name))
                .toList();
    }

    private List<DescribeConfigsResponse.Config> entries(Resource type, String name) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .includeSynonyms(type == Resource.TOPIC)
                .resources(List.of(new DescribeConfigsRequest.Resource(type.code, name, null)))
                .build();
        return client.retrying(() -> {
            DescribeConfigsResponse.Resource result =
                    client.call(request).results().get(0);
            client.check(
                    result.errorCode(),
                    "reading the configuration of " + type.word + " " + name,
                    result.errorMessage(),
                    type.right(Operation.DESCRIBE_CONFIGS, name));
            return result.configs();
        });
    }

    /** Returns the settings that have a value, by name. */
    public Map<String, String> values(Resource type, String name) {
        return describe(type, name).stream()
                .filter(setting -> setting.value() != null)
                .collect(Collectors.toMap(Setting::name, Setting::value));
    }

    /** Returns some settings of many topics, by topic and name, with one request. Leaves out the topics that the broker refuses. */
    public Map<String, Map<String, String>> ofTopics(List<String> topics, List<String> names) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(topics.stream()
                        .map(topic -> new DescribeConfigsRequest.Resource(Resource.TOPIC.code, topic, names))
                        .toList())
                .build();
        return client.retrying(() -> client.call(request)).results().stream()
                .filter(topic -> topic.errorCode() == ErrorCode.NONE.code())
                .collect(Collectors.toMap(
                        DescribeConfigsResponse.Resource::resourceName,
                        topic -> topic.configs().stream()
                                .filter(config -> config.value() != null)
                                .collect(Collectors.toMap(
                                        DescribeConfigsResponse.Config::name, DescribeConfigsResponse.Config::value))));
    }

    public void alter(Resource type, String name, Change change) {
        alter(type, name, change, false);
    }

    public void alter(Resource type, String name, Change change, boolean validateOnly) {
        List<IncrementalAlterConfigsRequest.Config> configs = new ArrayList<>();
        change.set().forEach((key, value) -> configs.add(new IncrementalAlterConfigsRequest.Config(key, SET, value)));
        change.reset()
                .forEach(key ->
                        configs.add(new IncrementalAlterConfigsRequest.Config(key, DELETE, ExplicitReset.VALUE)));
        IncrementalAlterConfigsRequest request = new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(type.code, name, configs)), validateOnly);
        client.retry(() -> {
            IncrementalAlterConfigsResponse.Resource result =
                    client.call(request).responses().get(0);
            client.check(
                    result.errorCode(),
                    ("configuring " + type.word + " " + name).strip(),
                    result.errorMessage(),
                    namedRight(result.errorMessage()).orElse(type.right(Operation.ALTER_CONFIGS, name)));
        });
    }

    /** Returns the further right that a broker's denial names, as for a dead-letter topic. */
    private static Optional<Right> namedRight(String denial) {
        return Optional.ofNullable(denial)
                .map(NAMED_RIGHT::matcher)
                .filter(Matcher::matches)
                .map(right -> new Right(
                        Operation.valueOf(right.group(1)),
                        right.group(2).equals("topic") ? Right.Resource.TOPIC : Right.Resource.GROUP,
                        right.group(3)));
    }
}
