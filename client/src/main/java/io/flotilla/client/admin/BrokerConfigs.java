package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads and changes the properties of running brokers. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class BrokerConfigs {
    private static final byte BROKER_RESOURCE = 4;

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
        List<Integer> up = brokers();
        if (!up.contains(broker)) {
            throw ClientException.fatal("broker " + broker + " is down or unknown; the brokers that are up are " + up);
        }
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(
                        List.of(new DescribeConfigsRequest.Resource(BROKER_RESOURCE, Integer.toString(broker), null)))
                .build();
        return client.retrying(() -> {
            DescribeConfigsResponse.Resource result = client.call(broker, request, DescribeConfigsResponse.class)
                    .results()
                    .get(0);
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
        });
    }

    /** Changes properties of one broker, or with null of all, including those that join later. */
    public void alter(@Nullable Integer broker, Configs.Change change) {
        if (broker == null) {
            new Configs(client).alter(Configs.Resource.ALL_BROKERS, "", change);
            return;
        }
        List<Integer> registered =
                List.copyOf(new ReplicaReports(client).brokers().keySet());
        if (!registered.contains(broker)) {
            throw ClientException.fatal("there is no broker " + broker + "; the brokers are " + registered);
        }
        new Configs(client).alter(Configs.Resource.BROKER, broker.toString(), change);
    }
}
