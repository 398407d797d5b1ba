package io.flotilla.broker.telemetry;

import io.flotilla.broker.clients.ClientNames;
import io.flotilla.broker.clients.ConnectedClient;
import io.flotilla.broker.clients.ConnectedClient.Traffic;
import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.telemetry.store.PushedMetrics;
import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeClientsResponse;
import io.flotilla.wire.message.DescribeClientsResponse.Client;
import io.flotilla.wire.message.DescribeClientsResponse.Rack;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sums connections into clients. Rates come from an earlier census, so nothing runs while nobody asks. For one thread. */
public final class ClientCensus {
    static final int MAX_CLIENTS = 2_000;
    static final int MAX_RACKS = 8;

    private static final long MIN_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Traffic NO_TRAFFIC = new Traffic(0, 0, 0);

    private static final Comparator<Client> BUSIEST_FIRST = Comparator.<Client>comparingLong(
                    client -> client.requestBytesPerSecond() + client.responseBytesPerSecond())
            .thenComparingLong(client -> client.requestBytes() + client.responseBytes())
            .reversed();

    private final PushedMetrics store;
    private final Clock clock;

    /** Rates count from {@code earlier}. The two are at least the shortest window apart, however often people ask. */
    private @Nullable Reading earlier;

    private @Nullable Reading later;

    /** @param traffic by connection id */
    private record Reading(long nanos, Map<Long, Traffic> traffic) {}

    /** The connections of one client. */
    private static final class Sum {
        int connections;
        long ageNanos;
        long idleNanos = Long.MAX_VALUE;
        long requests;
        long requestBytes;
        long responseBytes;
        long recentRequestBytes;
        long recentResponseBytes;
        final Map<String, Rack> racks = new LinkedHashMap<>();

        void add(ConnectedClient connection, Traffic now, Traffic before, long nowNanos) {
            connections++;
            ageNanos = Math.max(ageNanos, nowNanos - connection.openedNanos());
            idleNanos = Math.min(idleNanos, Math.max(0, nowNanos - connection.lastRequestNanos()));
            requests += now.requests();
            requestBytes += now.requestBytes();
            responseBytes += now.responseBytes();
            recentRequestBytes += now.requestBytes() - before.requestBytes();
            recentResponseBytes += now.responseBytes() - before.responseBytes();
            Rack rack = connection.rack(nowNanos);
            if (rack != null) {
                racks.merge(
                        rack.name(),
                        rack,
                        (a, b) -> new Rack(a.name(), a.crossRack(), a.bytesPerSecond() + b.bytesPerSecond()));
            }
        }

        List<Rack> busiestRacks() {
            return racks.values().stream()
                    .sorted(Comparator.comparingLong(rack -> -rack.bytesPerSecond()))
                    .limit(MAX_RACKS)
                    .toList();
        }
    }

    public ClientCensus(PushedMetrics store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    DescribeClientsResponse take(ConnectedClients clients, List<String> brokerRacks, DescribeClientsRequest request) {
        Reading now = new Reading(clock.nanoTime(), new HashMap<>());
        if (later == null || now.nanos() - later.nanos() >= MIN_WINDOW_NANOS) {
            earlier = later;
            later = now;
        }
        Reading base = earlier != null && now.nanos() - earlier.nanos() <= MAX_WINDOW_NANOS ? earlier : null;
        String text = request.search().toLowerCase(Locale.ROOT);
        DescribeClientsRequest.Names only = request.only();
        Map<ClientNames, Sum> sums = new LinkedHashMap<>();
        clients.forEach((id, connection) -> {
            Traffic traffic = connection.traffic();
            now.traffic().put(id, traffic);
            ClientNames names = connection.names();
            if (names.contain(text) && (only == null || names.are(only.user(), only.clientId(), only.address()))) {
                Traffic before = base == null ? NO_TRAFFIC : base.traffic().getOrDefault(id, NO_TRAFFIC);
                sums.computeIfAbsent(names, first -> new Sum()).add(connection, traffic, before, now.nanos());
            }
        });
        Set<ClientNames> pushing =
                store.reports().stream().map(report -> report.client().names()).collect(Collectors.toSet());
        long windowNanos = base == null ? 0 : now.nanos() - base.nanos();
        List<Client> listed = sums.entrySet().stream()
                .map(entry -> client(entry.getKey(), entry.getValue(), windowNanos, pushing.contains(entry.getKey())))
                .sorted(BUSIEST_FIRST)
                .limit(MAX_CLIENTS)
                .toList();
        return DescribeClientsResponse.builder()
                .omitted(sums.size() - listed.size())
                .clients(listed)
                .brokerRacks(brokerRacks)
                .build();
    }

    private static Client client(ClientNames names, Sum sum, long windowNanos, boolean pushesMetrics) {
        return Client.builder()
                .user(names.user())
                .clientId(names.clientId())
                .address(names.address())
                .software(names.software())
                .version(names.version())
                .connections(sum.connections)
                .ageMs(TimeUnit.NANOSECONDS.toMillis(sum.ageNanos))
                .idleMs(TimeUnit.NANOSECONDS.toMillis(sum.idleNanos))
                .requests(sum.requests)
                .requestBytes(sum.requestBytes)
                .responseBytes(sum.responseBytes)
                .requestBytesPerSecond(rate(sum.recentRequestBytes, windowNanos))
                .responseBytesPerSecond(rate(sum.recentResponseBytes, windowNanos))
                .pushesMetrics(pushesMetrics)
                .racks(sum.busiestRacks())
                .build();
    }

    private static long rate(long bytes, long windowNanos) {
        return windowNanos == 0 ? -1 : Math.round(bytes * 1e9 / windowNanos);
    }
}
