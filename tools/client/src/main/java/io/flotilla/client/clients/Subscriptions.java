package io.flotilla.client.clients;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListConfigResourcesResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The subscriptions to clients' metrics (KIP-714). Failures are {@link ClientException}s. For one thread. */
public final class Subscriptions {
    private static final byte CLIENT_METRICS = 16;
    private static final String METRICS = "metrics";
    private static final String INTERVAL_MS = "interval.ms";
    private static final String MATCH = "match";

    private final KafkaClient client;
    private final Configs configs;

    /**
     * What some clients should push.
     *
     * @param metrics prefixes of names, or {@code *}
     * @param match conditions such as {@code client_id=billing-.*}; empty for all clients
     */
    public record Subscription(String name, List<String> metrics, int intervalMs, List<String> match) {}

    public Subscriptions(KafkaClient client) {
        this.client = client;
        this.configs = new Configs(client);
    }

    /** In order. */
    public List<String> names() {
        return client.retrying(() -> {
            ListConfigResourcesResponse response = client.call(new ListConfigResourcesRequest(List.of(CLIENT_METRICS)));
            client.check(response.errorCode(), "listing subscriptions", null, Operation.DESCRIBE_CONFIGS.onCluster());
            return response.configResources().stream()
                    .map(ListConfigResourcesResponse.Resource::resourceName)
                    .sorted()
                    .toList();
        });
    }

    public Subscription describe(String name) {
        Map<String, String> values = new HashMap<>();
        configs.describe(Configs.Resource.SUBSCRIPTION, name)
                .forEach(setting -> values.put(setting.name(), Objects.requireNonNullElse(setting.value(), "")));
        return new Subscription(
                name,
                items(values.getOrDefault(METRICS, "")),
                Integer.parseInt(Objects.requireNonNull(values.get(INTERVAL_MS))),
                items(values.getOrDefault(MATCH, "")));
    }

    private static List<String> items(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(",", -1));
    }

    /** Creates a subscription, or replaces the one of that name. */
    public void put(Subscription subscription) {
        Map<String, String> settings = Map.of(
                METRICS, String.join(",", subscription.metrics()),
                INTERVAL_MS, Integer.toString(subscription.intervalMs()),
                MATCH, String.join(",", subscription.match()));
        configs.alter(Configs.Resource.SUBSCRIPTION, subscription.name(), new Configs.Change(settings, List.of()));
    }

    /** A subscription ends with its last setting. */
    public void delete(String name) {
        configs.alter(
                Configs.Resource.SUBSCRIPTION,
                name,
                new Configs.Change(Map.of(), List.of(METRICS, INTERVAL_MS, MATCH)));
    }
}
