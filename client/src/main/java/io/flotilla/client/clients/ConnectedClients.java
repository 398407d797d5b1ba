package io.flotilla.client.clients;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeClientMetricsRequest;
import io.flotilla.wire.message.DescribeClientMetricsResponse;
import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeClientsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Asks each broker once about its clients. Throws {@link ClientException} if the user may not describe the cluster. For one thread. */
public final class ConnectedClients {
    /** No name of a client is longer. */
    private static final int MAX_NAME_LENGTH = 255;

    private static final Comparator<Client> BY_NAMES = Comparator.comparing(
            Client::names,
            Comparator.comparing(Client.Names::clientId, String.CASE_INSENSITIVE_ORDER)
                    .thenComparing(Client.Names::user)
                    .thenComparing(Client.Names::address));

    private final KafkaClient client;

    /**
     * What the brokers that answered know.
     *
     * @param silentBrokers the ids of those that were asked in vain
     * @param olderBrokers the ids of those whose release cannot answer
     * @param truncated whether a broker left items out
     */
    public record Found<T>(List<T> items, List<Integer> silentBrokers, List<Integer> olderBrokers, boolean truncated) {
        private <U> Found<U> with(List<U> others) {
            return new Found<>(others, silentBrokers, olderBrokers, truncated);
        }

        /** Names the brokers that the items lack, in one sentence each. */
        public List<String> gaps() {
            List<String> gaps = new ArrayList<>();
            silentBrokers.forEach(id -> gaps.add("Broker " + id + " did not answer."));
            olderBrokers.forEach(id -> gaps.add("Broker " + id + " runs an older release, which cannot list clients."));
            return gaps;
        }
    }

    /** What one client instance has pushed to one broker. */
    public record Pushed(int broker, DescribeClientMetricsResponse.Instance instance) {}

    private record Answer<T>(short errorCode, int omitted, List<T> items) {}

    public ConnectedClients(KafkaClient client) {
        this.client = client;
    }

    /** Returns the clients that have a text in one of their names, in the order of their ids. Each broker names its busiest ones. */
    public Found<Client> list(String search) {
        Found<Client> found = describe(new DescribeClientsRequest(clip(search), null));
        Map<Client.Names, Client> merged = new LinkedHashMap<>();
        found.items().forEach(each -> merged.merge(each.names(), each, Client::plus));
        return found.with(merged.values().stream().sorted(BY_NAMES).toList());
    }

    /** Returns the connections of one client, with one item for each broker and software version. */
    public Found<Client> perBroker(String user, String clientId, String address) {
        return describe(new DescribeClientsRequest(
                "", new DescribeClientsRequest.Names(clip(user), clip(clientId), clip(address))));
    }

    private Found<Client> describe(DescribeClientsRequest request) {
        return askAll(broker -> {
            DescribeClientsResponse response = client.call(broker, request, DescribeClientsResponse.class);
            List<Client> clients = response.clients().stream()
                    .map(each -> Client.of(broker, each))
                    .toList();
            return new Answer<>(response.errorCode(), response.omitted(), clients);
        });
    }

    /** Returns the metrics of the instances with these names, the latest push first. */
    public Found<Pushed> metrics(String user, String clientId, String address) {
        DescribeClientMetricsRequest request =
                new DescribeClientMetricsRequest(clip(user), clip(clientId), clip(address));
        Found<Pushed> found = askAll(broker -> {
            DescribeClientMetricsResponse response = client.call(broker, request, DescribeClientMetricsResponse.class);
            List<Pushed> instances = response.instances().stream()
                    .map(instance -> new Pushed(broker, instance))
                    .toList();
            return new Answer<>(response.errorCode(), response.omitted(), instances);
        });
        return found.with(found.items().stream()
                .sorted(Comparator.comparingLong(pushed -> pushed.instance().ageMs()))
                .toList());
    }

    /** Keeps a request small. The result is too long to match if the text was. */
    private static String clip(String text) {
        return text.substring(0, Math.min(text.length(), MAX_NAME_LENGTH + 1));
    }

    private <T> Found<T> askAll(IntFunction<Answer<T>> ask) {
        List<T> items = new ArrayList<>();
        List<Integer> silent = new ArrayList<>();
        List<Integer> older = new ArrayList<>();
        boolean truncated = false;
        MetadataResponse cluster = client.retrying(() -> client.metadata(List.of(), false));
        for (int broker : cluster.brokers().stream()
                .map(MetadataResponse.Broker::nodeId)
                .sorted()
                .toList()) {
            try {
                // Private APIs are not announced, and an unknown one closes the connection. These came with telemetry.
                if (!client.offers(broker, ApiKey.GET_TELEMETRY_SUBSCRIPTIONS)) {
                    older.add(broker);
                    continue;
                }
                Answer<T> answer = ask.apply(broker);
                if (answer.errorCode() == ErrorCode.THROTTLING_QUOTA_EXCEEDED.code()) {
                    silent.add(broker);
                    continue;
                }
                client.check(
                        answer.errorCode(),
                        "reading the clients of broker " + broker,
                        null,
                        Operation.DESCRIBE.onCluster());
                items.addAll(answer.items());
                truncated |= answer.omitted() > 0;
            } catch (ClientException e) {
                if (!e.retriable()) {
                    throw e;
                }
                silent.add(broker);
            }
        }
        return new Found<>(items, silent, older, truncated);
    }
}
