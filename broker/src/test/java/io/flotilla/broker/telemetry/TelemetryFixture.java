package io.flotilla.broker.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.clients.ConnectedClient;
import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.GetTelemetrySubscriptionsRequest;
import io.flotilla.wire.message.GetTelemetrySubscriptionsResponse;
import io.flotilla.wire.message.PushTelemetryRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** One broker's telemetry, with a loop and a worker that the test moves. */
final class TelemetryFixture {
    static final int INTERVAL_MS = 1_000;

    final TestLoop loop = new TestLoop();
    final TestLoop worker = new TestLoop();
    final ConnectedClients connections = new ConnectedClients();
    final Telemetry telemetry;
    int workerTasks;

    private final Metrics metrics = new Metrics();
    private final Map<String, Map<String, String>> subscriptions = new TreeMap<>();
    private final GetTelemetrySubscriptionsHandler gets;
    private final PushTelemetryHandler pushes;
    private long connectionIds;

    private TelemetryFixture(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(properties);
        all.put("node.id", "0");
        all.put("controller.quorum.voters", "0@127.0.0.1:9092");
        telemetry = new Telemetry(
                BrokerConfig.of(all),
                () -> connections,
                loop,
                task -> {
                    workerTasks++;
                    worker.execute(task);
                },
                loop,
                metrics);
        gets = new GetTelemetrySubscriptionsHandler(telemetry, new SystemRandom());
        pushes = new PushTelemetryHandler(telemetry);
    }

    /** A broker that has not read the metadata yet. */
    static TelemetryFixture starting() {
        return new TelemetryFixture(Map.of());
    }

    /** With the subscription "all". */
    static TelemetryFixture subscribed(Map<String, String> properties) {
        TelemetryFixture broker = new TelemetryFixture(properties);
        broker.subscribe("all", "*", INTERVAL_MS, "");
        return broker;
    }

    void subscribe(String name, String prefixes, int intervalMs, String match) {
        subscriptions.put(name, Map.of("metrics", prefixes, "interval.ms", "" + intervalMs, "match", match));
        publish();
    }

    void unsubscribe(String name) {
        subscriptions.remove(name);
        publish();
    }

    void publish() {
        telemetry.subscribe(new TreeMap<>(subscriptions));
        worker.run();
    }

    List<String> scrape(String prefix) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            metrics.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    /** The pushed series, without the prefix and the labels that name their clients. */
    List<String> series() {
        return scrape("kafka_client_").stream()
                .map(line -> line.replaceFirst("kafka_client_", "")
                        .replaceFirst("client_id=.*?,user=\"\\w+\",?", "")
                        .replace("{}", ""))
                .toList();
    }

    double metric(String name) {
        return Double.parseDouble(
                scrape("flotilla_telemetry_" + name + " ").get(0).replaceFirst(".* ", ""));
    }

    Client connect(String user, String clientId) {
        return new Client(user, clientId);
    }

    /** Returns a client that has its subscription. */
    Client subscriber(String user) {
        Client client = new Client(user, "app");
        client.get();
        return client;
    }

    /** One connection. Like a real client, it remembers the ids that it was given. */
    final class Client {
        final long connectionId = ++connectionIds;
        final ConnectedClient connection = new ConnectedClient(4711, loop.nanoTime());
        private final RequestContext context;
        UUID instanceId = new UUID(0, 0);
        int subscriptionId;

        Client(String user, String clientId) {
            context = new RequestContext(loop, (short) 0, clientId, "10.0.0.7", connectionId, 0, false)
                    .from(Principal.user(user));
            connection.setSoftware("apache-kafka-java", "4.4.0");
            connection.received(context.principal(), context.clientAddress(), clientId, 10, loop.nanoTime());
            connections.add(connectionId, connection);
        }

        GetTelemetrySubscriptionsResponse get() {
            GetTelemetrySubscriptionsResponse response = answer(gets, new GetTelemetrySubscriptionsRequest(instanceId));
            if (response.errorCode() == 0) {
                instanceId = response.clientInstanceId();
                subscriptionId = response.subscriptionId();
            }
            return response;
        }

        /** Waits for an interval, and pushes. */
        ErrorCode push(byte[] payload) {
            loop.advance(INTERVAL_MS);
            return send(request(payload));
        }

        PushTelemetryRequest.Builder request(byte[] payload) {
            return PushTelemetryRequest.builder()
                    .clientInstanceId(instanceId)
                    .subscriptionId(subscriptionId)
                    .metrics(payload);
        }

        ErrorCode send(PushTelemetryRequest.Builder request) {
            return ErrorCode.of(answer(pushes, request.build()).errorCode());
        }

        /** Pushes while the worker stands still. */
        CompletableFuture<?> begin(byte[] payload) {
            CompletableFuture<?> result =
                    pushes.attempt(context, request(payload).build());
            loop.run();
            return result;
        }

        void disconnect() {
            connections.remove(connectionId);
            gets.disconnected(connectionId);
            loop.run();
        }

        private <Q extends ApiMessage, R extends ApiMessage> R answer(Handler<Q, R> handler, Q request) {
            CompletableFuture<R> result = handler.attempt(context, request);
            for (int turn = 0; turn < 2; turn++) {
                loop.run();
                worker.run();
            }
            try {
                return result.getNow(null);
            } catch (CompletionException e) {
                if (e.getCause() instanceof ApiException refusal) {
                    return handler.error(context, request, refusal.error(), refusal.getMessage());
                }
                throw e;
            }
        }
    }
}
