package io.flotilla.client.clients;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeClientMetricsRequest;
import io.flotilla.wire.message.DescribeClientMetricsResponse;
import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeClientsResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Asks each broker once about its clients, and warns of those that do not answer. Throws {@link ClientException} if the user may not describe the cluster. For one thread. */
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
     * @param truncated whether a broker left items out
     */
    public record Found<T>(List<T> items, boolean truncated) {
        private <U> Found<U> with(List<U> others) {
            return new Found<>(others, truncated);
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

    /** Whether a user may have an open connection, which includes this client's own. */
    public boolean mayInclude(String user) {
        Found<Client> found = list(user);
        return found.truncated()
                || found.items().stream().anyMatch(each -> each.names().user().equals(user));
    }

    /** Returns the connections of one client, with one item for each broker and software version. */
    public Found<Client> perBroker(String user, String clientId, String address) {
        return describe(new DescribeClientsRequest(
                "", new DescribeClientsRequest.Names(clip(user), clip(clientId), clip(address))));
    }

    private Found<Client> describe(DescribeClientsRequest request) {
        return askAll("the list of clients", probe -> {
            DescribeClientsResponse response = probe.askPatiently(request);
            List<Client> clients = response.clients().stream()
                    .map(each -> Client.of(probe.id(), each, response.brokerRacks()))
                    .toList();
            return new Answer<>(response.errorCode(), response.omitted(), clients);
        });
    }

    /** Returns the metrics of the instances with these names, the latest push first. */
    public Found<Pushed> metrics(String user, String clientId, String address) {
        DescribeClientMetricsRequest request =
                new DescribeClientMetricsRequest(clip(user), clip(clientId), clip(address));
        Found<Pushed> found = askAll("the client's metrics", probe -> {
            DescribeClientMetricsResponse response = probe.askPatiently(request);
            List<Pushed> instances = response.instances().stream()
                    .map(instance -> new Pushed(probe.id(), instance))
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

    private <T> Found<T> askAll(String what, Function<BrokerProbe, Answer<T>> question) {
        BrokerSurvey<Answer<T>> survey = client.brokers().askAll(probe -> {
            String doing = "reading the clients of broker " + probe.id();
            Answer<T> answer = question.apply(probe);
            if (answer.errorCode() == ErrorCode.THROTTLING_QUOTA_EXCEEDED.code()) {
                throw ClientException.network(doing + ": it is busy");
            }
            client.check(answer.errorCode(), doing, null, Operation.DESCRIBE.onCluster());
            return answer;
        });
        Collection<Answer<T>> answers = survey.orWarn(what).values();
        return new Found<>(
                answers.stream().flatMap(answer -> answer.items().stream()).toList(),
                answers.stream().anyMatch(answer -> answer.omitted() > 0));
    }
}
