package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import io.flotilla.wire.message.DescribeConfigsResponse.Synonym;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Works out which values are in effect before and after a change of topics' or brokers' settings. Failures are {@link ClientException}s. */
@NullMarked
final class RetentionSettings {
    static final String UNDO_MS = "remote.storage.delete.delay.ms";
    static final String OFFSETS_MINUTES = "offsets.retention.minutes";

    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte TOPIC_SOURCE = 1;
    private static final byte BROKER_SOURCE = 2;
    private static final byte CLUSTER_SOURCE = 3;
    private static final int TOPICS_PER_REQUEST = 500;

    /** By setting, the brokers' properties that give its value. The first one that has a value counts. */
    private static final Map<String, List<String>> PROPERTIES = Map.of(
            RetentionChange.MS,
            List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours"),
            RetentionChange.BYTES,
            List.of("log.retention.bytes"),
            RetentionChange.POLICY,
            List.of("log.cleanup.policy"),
            RetentionChange.TOMBSTONES_MS,
            List.of("log.cleaner.delete.retention.ms"),
            RetentionChange.COMPACTION_LAG_MS,
            List.of("log.cleaner.min.compaction.lag.ms"),
            RetentionChange.BACKUP,
            List.of("log.backup.enable"),
            RetentionChange.PAUSED,
            List.of(RetentionChange.PAUSED),
            UNDO_MS,
            List.of(UNDO_MS),
            OFFSETS_MINUTES,
            List.of(OFFSETS_MINUTES));

    private static final List<String> PROPERTY_NAMES =
            PROPERTIES.values().stream().flatMap(List::stream).toList();

    private RetentionSettings() {}

    static boolean mattersToTopics(Configs.Change change) {
        return names(change).anyMatch(RetentionChange.DEFAULTS::containsKey);
    }

    static boolean mattersToBrokers(Configs.Change change) {
        return names(change).anyMatch(PROPERTY_NAMES::contains);
    }

    private static Stream<String> names(Configs.Change change) {
        return Stream.concat(change.set().keySet().stream(), change.reset().stream());
    }

    /** Leaves out the topics that do not exist, and those whose settings the user may not read. */
    static SortedMap<String, List<Config>> read(KafkaClient client, Collection<String> topics) {
        List<String> names = List.copyOf(RetentionChange.DEFAULTS.keySet());
        List<DescribeConfigsRequest.Resource> all = topics.stream()
                .map(topic -> new DescribeConfigsRequest.Resource(TOPIC, topic, names))
                .toList();
        SortedMap<String, List<Config>> settings = new TreeMap<>();
        for (int from = 0; from < all.size(); from += TOPICS_PER_REQUEST) {
            var request = request(all.subList(from, Math.min(all.size(), from + TOPICS_PER_REQUEST)));
            client.retrying(() -> client.call(request)).results().stream()
                    .filter(topic -> topic.errorCode() == ErrorCode.NONE.code())
                    .forEach(topic -> settings.put(topic.resourceName(), topic.configs()));
        }
        return settings;
    }

    /** Applies a change to a topic's own settings. */
    static RetentionChange ofTopic(List<Config> settings, Configs.Change change) {
        Map<String, String> before = new HashMap<>();
        Map<String, String> after = new HashMap<>();
        for (Config config : settings) {
            if (config.value() == null) {
                continue;
            }
            before.put(config.name(), config.value());
            if (change.reset().contains(config.name())) {
                first(config.synonyms().stream().filter(layer -> layer.source() != TOPIC_SOURCE))
                        .ifPresent(value -> after.put(config.name(), value));
            } else {
                after.put(config.name(), config.value());
            }
        }
        after.putAll(change.set());
        return new RetentionChange(before, after);
    }

    /** Applies a change of the defaults to a topic, whose own settings win. */
    static RetentionChange ofTopic(List<Config> settings, RetentionChange defaults) {
        RetentionChange change = new RetentionChange(new HashMap<>(defaults.before()), new HashMap<>(defaults.after()));
        for (Config config : settings) {
            if (config.value() != null && Configs.Resource.TOPIC.stores(config)) {
                change.before().put(config.name(), config.value());
                change.after().put(config.name(), config.value());
            }
        }
        return change;
    }

    /**
     * Returns how each broker's defaults would change.
     *
     * @param own whether the change is to a broker's own values, which win over the cluster's
     */
    static BrokerSurvey<RetentionChange> ofBrokers(KafkaClient client, Configs.Change change, boolean own) {
        return client.brokers().askAll(probe -> {
            var broker = new DescribeConfigsRequest.Resource(BROKER, Integer.toString(probe.id()), PROPERTY_NAMES);
            DescribeConfigsResponse.Resource result =
                    probe.askPatiently(request(List.of(broker))).results().get(0);
            ClientException.check(result.errorCode(), "reading the broker's configuration", result.errorMessage());
            List<Synonym> before = result.configs().stream()
                    .flatMap(config -> config.synonyms().stream())
                    .toList();
            byte source = own ? BROKER_SOURCE : CLUSTER_SOURCE;
            List<Synonym> after = new ArrayList<>(before);
            after.removeIf(layer -> layer.source() == source && names(change).anyMatch(layer.name()::equals));
            change.set().forEach((name, value) -> after.add(new Synonym(name, value, source)));
            return new RetentionChange(inEffect(before), inEffect(after));
        });
    }

    private static Map<String, String> inEffect(List<Synonym> layers) {
        Map<String, String> values = new HashMap<>();
        PROPERTIES.forEach((setting, properties) -> first(layers.stream()
                        .filter(layer -> properties.contains(layer.name()))
                        .sorted(Comparator.comparingInt((Synonym layer) -> properties.indexOf(layer.name()))
                                .thenComparingInt(Synonym::source)))
                .ifPresent(value -> values.put(setting, value)));
        return values;
    }

    private static Optional<String> first(Stream<Synonym> layers) {
        return layers.filter(layer -> layer.value() != null).findFirst().map(layer -> switch (layer.name()) {
            case "log.retention.hours" -> millis(TimeUnit.HOURS, layer.value());
            case "log.retention.minutes" -> millis(TimeUnit.MINUTES, layer.value());
            default -> layer.value();
        });
    }

    private static String millis(TimeUnit unit, String amount) {
        return amount.strip().matches("\\d{1,10}")
                ? Long.toString(unit.toMillis(Long.parseLong(amount.strip())))
                : "-1";
    }

    private static DescribeConfigsRequest request(List<DescribeConfigsRequest.Resource> resources) {
        return DescribeConfigsRequest.builder()
                .includeSynonyms(true)
                .resources(resources)
                .build();
    }
}
