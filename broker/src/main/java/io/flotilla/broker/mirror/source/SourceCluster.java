package io.flotilla.broker.mirror.source;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The source of one mirror link, as one user on one event loop sees it. It connects only when asked. Call every method on that loop.
 * Futures complete there, and fail with {@link SourceException}.
 */
public final class SourceCluster {
    /** How many addresses one request for any broker tries. The next request goes on with the others. */
    private static final int MAX_ATTEMPTS = 4;

    private final ListenerSettings link;
    private final BrokerConfig config;
    private final Environment environment;
    private final EventLoop loop;
    private final @Nullable String expectedClusterId;
    private final Dialer dialer;

    /** For requests that any broker can answer, so that they never wait behind a fetch. The one to try next comes first. */
    private final Deque<SourceConnection> general = new ArrayDeque<>();

    private final SortedMap<Integer, SourceConnection> brokers = new TreeMap<>();
    private boolean closed;

    /** @param expectedClusterId connections to any other cluster fail as OTHER_CLUSTER; null accepts any */
    public SourceCluster(
            String link,
            @Nullable String expectedClusterId,
            BrokerConfig config,
            Environment environment,
            EventLoop loop) {
        this.link = config.mirrorLink(link);
        this.config = config;
        this.environment = environment;
        this.loop = loop;
        this.expectedClusterId = expectedClusterId;
        this.dialer = new Dialer(this.link, environment, loop);
        bootstrap().forEach(address -> general.add(connection(address, false)));
    }

    public ListenerSettings settings() {
        return link;
    }

    /**
     * Reads the source's metadata, which creates no topic there, and learns its brokers. Before Kafka 2.8, topic ids are zero.
     *
     * @param topics null for all that the link's user may describe
     */
    public CompletableFuture<MetadataResponse> metadata(@Nullable Collection<String> topics) {
        MetadataRequest request = metadataRequest(topics);
        return any(connection -> connection.call(request)).thenApply(this::learn);
    }

    /** Runs a request on whichever broker answers it, trying several. */
    public <R> CompletableFuture<R> any(Function<SourceConnection, CompletableFuture<R>> request) {
        if (general.isEmpty()) {
            List<String> known = config.mirrorLinks();
            return CompletableFuture.failedFuture(new SourceException(
                    SourceException.Kind.CONFIGURATION,
                    "Broker " + config.nodeId() + " lacks the property "
                            + link.key(MirrorLinkProperties.BOOTSTRAP_SERVERS)
                            + (known.isEmpty()
                                    ? "; "
                                    : " and has only the links " + String.join(", ", known) + "; correct the name, or ")
                            + "add the link's properties to every broker, and restart them one by one"));
        }
        return attempt(request, Math.min(general.size(), MAX_ATTEMPTS), null);
    }

    /** Returns the connection to a broker of the latest {@link #metadata}; null if that did not list it. It changes with the broker's address. */
    public @Nullable SourceConnection broker(int brokerId) {
        return brokers.get(brokerId);
    }

    /** Returns the connections to all brokers of the latest {@link #metadata}, ordered by id. */
    public List<SourceConnection> brokers() {
        return List.copyOf(brokers.values());
    }

    /** Closes all connections, and fails their requests. */
    public void close() {
        closed = true;
        List.copyOf(general).forEach(SourceConnection::close);
        brokers().forEach(SourceConnection::close);
    }

    static MetadataRequest metadataRequest(@Nullable Collection<String> topics) {
        MetadataRequest.Builder request =
                MetadataRequest.builder().allowAutoTopicCreation(false).includeDeadLetters(topics == null);
        return request.topics(
                        topics == null
                                ? null
                                : topics.stream()
                                        .map(name -> MetadataRequest.Topic.builder()
                                                .name(name)
                                                .build())
                                        .toList())
                .build();
    }

    private <R> CompletableFuture<R> attempt(
            Function<SourceConnection, CompletableFuture<R>> request, int attempts, @Nullable SourceException earlier) {
        SourceConnection connection = general.getFirst();
        return request.apply(connection).exceptionallyCompose(failure -> {
            SourceException latest = SourceException.of(failure);
            if (latest.kind() == SourceException.Kind.UNSUPPORTED) {
                return CompletableFuture.failedFuture(latest);
            }
            if (general.remove(connection)) {
                general.addLast(connection);
            }
            // A refused password says more than another broker that is down.
            SourceException best =
                    earlier == null || earlier.kind() == SourceException.Kind.UNAVAILABLE ? latest : earlier;
            return attempts > 1 && !closed
                    ? attempt(request, attempts - 1, best)
                    : CompletableFuture.failedFuture(best);
        });
    }

    private MetadataResponse learn(MetadataResponse metadata) {
        if (closed || metadata.brokers().isEmpty()) {
            return metadata;
        }
        SortedMap<Integer, HostPort> listed = new TreeMap<>();
        metadata.brokers().forEach(broker -> listed.put(broker.nodeId(), new HostPort(broker.host(), broker.port())));
        List<SourceConnection> gone = new ArrayList<>();
        brokers.entrySet()
                .removeIf(known ->
                        !known.getValue().address().equals(listed.get(known.getKey())) && gone.add(known.getValue()));
        general.removeIf(known ->
                !bootstrap().contains(known.address()) && !listed.containsValue(known.address()) && gone.add(known));
        listed.forEach((id, address) -> {
            brokers.computeIfAbsent(id, first -> connection(address, true));
            if (general.stream().noneMatch(known -> known.address().equals(address))) {
                general.addLast(connection(address, true));
            }
        });
        gone.forEach(SourceConnection::close);
        return metadata;
    }

    private List<HostPort> bootstrap() {
        return Objects.requireNonNullElse(link.get(MirrorLinkProperties.BOOTSTRAP_SERVERS), List.of());
    }

    private SourceConnection connection(HostPort address, boolean advertised) {
        return new SourceConnection(
                new Endpoint(link, address, advertised), dialer, environment, loop, expectedClusterId);
    }
}
