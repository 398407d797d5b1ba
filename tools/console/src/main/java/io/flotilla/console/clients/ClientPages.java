package io.flotilla.console.clients;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.clients.Client;
import io.flotilla.client.clients.ConnectedClients;
import io.flotilla.client.clients.ConnectedClients.Found;
import io.flotilla.client.clients.ConnectedClients.Pushed;
import io.flotilla.client.topics.ConsumerRack;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.DescribeClientMetricsResponse.Series;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists the connected clients of all brokers, and shows one with the metrics that it pushes. */
public final class ClientPages {
    private ClientPages() {}

    public record Listing(Found<Client> found, Paging<Client> page) {
        public boolean hasRacks() {
            return found.items().stream().anyMatch(client -> !client.racks().isEmpty());
        }

        public long withRackProblems() {
            return found.items().stream().filter(ClientPages::hasRackProblem).count();
        }
    }

    /**
     * One client.
     *
     * @param connections one item for each broker and software version
     * @param series of all instances, filtered by the search
     */
    public record Details(List<Client> connections, Found<Pushed> metrics, Paging<Row> series) {
        /** The client's racks, summed over all brokers. */
        public List<ConsumerRack> racks() {
            return connections.stream().map(Client::racks).reduce(List.of(), ConsumerRack::sum);
        }
    }

    public record Row(Pushed source, Series series) {}

    public static void addTo(Router router) {
        router.get("/clients", ClientPages::list);
        router.get("/client", ClientPages::show);
    }

    private static Response list(Visit visit) {
        visit.may().requireOnCluster(Operation.DESCRIBE);
        Found<Client> found =
                new ConnectedClients(visit.client()).list(visit.text("q").strip());
        return visit.page(
                "clients/list", new Listing(found, Paging.of(visit, sorted(found.items(), visit.text("sort")))));
    }

    /** Takes the clients in the order of their ids. */
    private static List<Client> sorted(List<Client> clients, String sort) {
        boolean descending = sort.startsWith("-");
        Comparator<Client> order = switch (descending ? sort.substring(1) : sort) {
            case "user" -> Comparator.comparing(client -> client.names().user());
            case "address" -> Comparator.comparing(client -> client.names().address());
            case "software" -> Comparator.comparing(client -> software(client.names()));
            case "rack" ->
                Comparator.comparing((Client client) -> !hasRackProblem(client))
                        .thenComparing(client -> client.racks().isEmpty())
                        .thenComparing(ClientPages::racks);
            case "connections" -> Comparator.comparingInt(Client::connections);
            case "sent" ->
                Comparator.comparing(Client::sentBytesPerSecond, Comparator.nullsFirst(Long::compare))
                        .thenComparingLong(Client::sentBytes);
            case "received" ->
                Comparator.comparing(Client::receivedBytesPerSecond, Comparator.nullsFirst(Long::compare))
                        .thenComparingLong(Client::receivedBytes);
            default -> Comparator.comparing(client -> client.names().clientId(), String.CASE_INSENSITIVE_ORDER);
        };
        return clients.stream().sorted(descending ? order.reversed() : order).toList();
    }

    private static boolean hasRackProblem(Client client) {
        return client.racks().stream().anyMatch(rack -> rack.isUnknown() || rack.isCrossing());
    }

    private static Response show(Visit visit) {
        visit.may().requireOnCluster(Operation.DESCRIBE);
        String user = visit.text("user");
        String id = visit.text("id");
        String address = visit.text("address");
        if (address.isEmpty()) {
            throw Refusal.notFound("The address names no client.");
        }
        ConnectedClients clients = new ConnectedClients(visit.client());
        List<Client> connections = clients.perBroker(user, id, address).items().stream()
                .limit(Paging.SIZE)
                .toList();
        Found<Pushed> metrics = clients.metrics(user, id, address);
        String search = visit.text("q").strip().toLowerCase(Locale.ROOT);
        List<Row> rows = metrics.items().stream()
                .flatMap(pushed -> pushed.instance().series().stream().map(series -> new Row(pushed, series)))
                .filter(row -> row.series().name().contains(search)
                        || row.series().labels().toLowerCase(Locale.ROOT).contains(search))
                .toList();
        return visit.page("clients/client", new Details(connections, metrics, Paging.of(visit, rows)));
    }

    public static String link(Client.Names names) {
        return "/client?user=" + Links.encode(names.user()) + "&id=" + Links.encode(names.clientId()) + "&address="
                + Links.encode(names.address());
    }

    public static String title(String clientId) {
        return clientId.isBlank() ? "(no client id)" : clientId;
    }

    public static String software(Client.Names names) {
        return names.software().isEmpty() ? "–" : names.software() + " " + names.version();
    }

    public static String racks(Client client) {
        return client.racks().isEmpty()
                ? "–"
                : client.racks().stream().map(ConsumerRack::name).collect(Collectors.joining(", "));
    }

    public static String rate(@Nullable Long bytesPerSecond) {
        return bytesPerSecond == null ? "–" : Formats.bytes(bytesPerSecond) + "/s";
    }

    public static String duration(long millis) {
        return Amounts.duration(Duration.ofSeconds(millis / 1000));
    }

    /** Clients report NaN for an average of nothing. */
    public static String value(double number) {
        if (Double.isNaN(number)) {
            return "–";
        }
        double size = Math.abs(number);
        String format =
                size >= 1e15 || (size > 0 && size < 0.001) ? "%.3e" : number == Math.rint(number) ? "%,.0f" : "%,.3f";
        return String.format(Locale.ROOT, format, number);
    }
}
