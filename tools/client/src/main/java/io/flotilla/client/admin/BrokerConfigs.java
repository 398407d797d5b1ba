package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads and changes the properties of running brokers. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class BrokerConfigs {
    private static final byte BROKER_RESOURCE = 4;
    private static final byte LOGGER_RESOURCE = 8;
    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private final KafkaClient client;

    public BrokerConfigs(KafkaClient client) {
        this.client = client;
    }

    /** Where a value comes from. Each source wins over the later ones. */
    public enum Source {
        /** Set at run time for this broker. */
        BROKER,
        /** Set at run time for all brokers. */
        CLUSTER,
        /** The broker's properties file, environment or command line. */
        FILE,
        DEFAULT;

        private static Source of(byte code) {
            return switch (code) {
                case 2 -> BROKER;
                case 3 -> CLUSTER;
                case 4 -> FILE;
                default -> DEFAULT;
            };
        }
    }

    /**
     * A property with its effective value.
     *
     * @param value null if it is unset or secret
     * @param changeable whether it can change while the broker runs
     */
    public record Setting(String name, @Nullable String value, Source source, boolean changeable, boolean secret) {}

    /** Returns the ids of the brokers that are up, in order. */
    public List<Integer> brokers() {
        return client.retrying(() -> client.metadata(List.of(), false)).brokers().stream()
                .map(MetadataResponse.Broker::nodeId)
                .sorted()
                .toList();
    }

    /** Returns all properties of a broker that is up, by name. */
    public List<Setting> describe(int broker) {
        return describe(BROKER_RESOURCE, broker);
    }

    /** Asks every broker that is up for its properties, once. */
    public BrokerSurvey<List<Setting>> describeAll() {
        return client.brokers()
                .askAll(probe -> settings(probe.id(), probe.askPatiently(request(BROKER_RESOURCE, probe.id()))));
    }

    /** Returns the effective level of each logger of a broker that is up, by name. */
    public SortedMap<String, String> logLevels(int broker) {
        SortedMap<String, String> levels = new TreeMap<>();
        describe(LOGGER_RESOURCE, broker)
                .forEach(logger -> levels.put(logger.name(), Objects.requireNonNullElse(logger.value(), "")));
        return levels;
    }

    /** Sets a logger's level until the broker restarts. With null, the logger follows its parent again. */
    public void setLogLevel(int broker, String logger, @Nullable String level) {
        requireUp(broker);
        IncrementalAlterConfigsRequest.Config change =
                new IncrementalAlterConfigsRequest.Config(logger, level == null ? DELETE : SET, level);
        IncrementalAlterConfigsRequest request = new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(
                        LOGGER_RESOURCE, Integer.toString(broker), List.of(change))),
                false);
        client.retry(() -> {
            IncrementalAlterConfigsResponse.Resource result =
                    client.call(broker, request).responses().get(0);
            client.check(
                    result.errorCode(),
                    "setting a log level of broker " + broker,
                    result.errorMessage(),
                    Operation.ALTER_CONFIGS.onCluster());
        });
    }

    private void requireUp(int broker) {
        List<Integer> up = brokers();
        if (!up.contains(broker)) {
            throw ClientException.fatal("broker " + broker + " is down or unknown; the brokers that are up are " + up);
        }
    }

    private List<Setting> describe(byte type, int broker) {
        requireUp(broker);
        return client.retrying(() -> settings(broker, client.call(broker, request(type, broker))));
    }

    private static DescribeConfigsRequest request(byte type, int broker) {
        return DescribeConfigsRequest.builder()
                .resources(List.of(new DescribeConfigsRequest.Resource(type, Integer.toString(broker), null)))
                .build();
    }

    private List<Setting> settings(int broker, DescribeConfigsResponse response) {
        DescribeConfigsResponse.Resource result = response.results().get(0);
        client.check(
                result.errorCode(),
                "reading the configuration of broker " + broker,
                result.errorMessage(),
                Operation.DESCRIBE_CONFIGS.onCluster());
        return result.configs().stream()
                .map(config -> new Setting(
                        config.name(),
                        config.value(),
                        Source.of(config.configSource()),
                        !config.readOnly(),
                        config.isSensitive()))
                .sorted(Comparator.comparing(Setting::name))
                .toList();
    }

    /** Changes properties of one broker, or with null of all, including those that join later. */
    public void alter(@Nullable Integer broker, Configs.Change change, boolean validateOnly) {
        if (broker == null) {
            new Configs(client).alter(Configs.Resource.ALL_BROKERS, "", change, validateOnly);
            return;
        }
        List<Integer> registered =
                List.copyOf(new ReplicaReports(client).brokers().keySet());
        if (!registered.contains(broker)) {
            throw ClientException.fatal("there is no broker " + broker + "; the brokers are " + registered);
        }
        new Configs(client).alter(Configs.Resource.BROKER, broker.toString(), change, validateOnly);
    }
}
