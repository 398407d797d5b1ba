package io.flotilla.iceberg.catalog;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog.TableBuilder;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.RESTCatalogProperties.SnapshotMode;
import org.apache.iceberg.rest.RESTSerializers;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.requests.CreateNamespaceRequest;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ConfigResponse;
import org.apache.iceberg.rest.responses.ErrorResponse;

/** A REST catalog that commits atomically, around Iceberg's own handlers. Its tables and files are in this JVM's memory. */
public final class CatalogServer implements AutoCloseable {
    private final ObjectMapper json = new ObjectMapper()
            .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);
    private final InMemoryCatalog catalog = new InMemoryCatalog();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicReference<Function<Supplier<Object>, Object>> nextCommit = new AtomicReference<>(Supplier::get);
    private final HttpServer server;
    private volatile boolean away;

    /** Null if the server needs no login. */
    private volatile Login login;

    private volatile Function<Request, Object> rules = request -> null;

    record Request(String path, String authorization, String body) {}

    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final int status;

        Refusal(int status, String message) {
            super(message);
            this.status = status;
        }
    }

    private record Login(String clientSecret, String token) {}

    public CatalogServer() throws IOException {
        // Otherwise each response waits 40 ms for an acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        RESTSerializers.registerAll(json);
        catalog.initialize("test", Map.of("warehouse", "memory://" + UUID.randomUUID()));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    public Map<String, String> clientProperties() {
        return Map.of(
                "uri", "http://127.0.0.1:" + server.getAddress().getPort(), "io-impl", InMemoryFileIO.class.getName());
    }

    /** Those of a client whose S3 requests come to this server too. */
    Map<String, String> s3ClientProperties() {
        String uri = clientProperties().get("uri");
        return Map.of(
                "uri",
                uri,
                "s3.endpoint",
                uri,
                "client.region",
                "eu-west-1",
                "s3.access-key-id",
                "demo",
                "s3.secret-access-key",
                "made-up");
    }

    /** Shows each request to the rules, which return a response, throw a {@link Refusal}, or return null to pass it on. */
    void intercept(Function<Request, Object> newRules) {
        rules = newRules;
    }

    /** Starts a user's table in a new namespace. */
    TableBuilder buildTable(String name, Schema schema) {
        catalog.createNamespace(TableIdentifier.parse(name).namespace());
        return catalog.buildTable(TableIdentifier.parse(name), schema);
    }

    void setLocation(String namespace, String location) {
        catalog.setProperties(Namespace.of(namespace), Map.of("location", location));
    }

    /** The table as another engine sees it. */
    public Table table(String name) {
        return catalog.loadTable(TableIdentifier.parse(name));
    }

    public void drop(String name) {
        catalog.dropTable(TableIdentifier.parse(name), false);
    }

    /** While away, the server fails every request. */
    public void setAway(boolean away) {
        this.away = away;
    }

    /** From now on, requests need the token, which the server issues for the secret. Its refusals quote what the client sent. */
    public void requireLogin(String clientSecret, String token) {
        login = new Login(clientSecret, token);
    }

    /** Passes the next commit to the function, which may apply it and returns the response. */
    public void interceptNextCommit(Function<Supplier<Object>, Object> interceptor) {
        nextCommit.set(interceptor);
    }

    private void answer(HttpExchange exchange) throws IOException {
        int status = 200;
        Object response;
        try {
            response = authenticateAndRoute(exchange);
        } catch (RuntimeException e) {
            String type = e.getClass().getSimpleName();
            status = switch (type) {
                case "NotAuthorizedException" -> 401;
                case "NoSuchTableException", "NoSuchNamespaceException" -> 404;
                case "CommitFailedException", "AlreadyExistsException" -> 409;
                default -> e instanceof Refusal refusal ? refusal.status : 500;
            };
            response = ErrorResponse.builder()
                    .responseCode(status)
                    .withType(type)
                    .withMessage(e.getMessage())
                    .build();
        }
        try (exchange) {
            byte[] body = json.writeValueAsBytes(response);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Object authenticateAndRoute(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] body = exchange.getRequestBody().readAllBytes();
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        Object response = rules.apply(new Request(path, header, new String(body, StandardCharsets.UTF_8)));
        if (response != null) {
            return response;
        }
        Login required = login;
        if (path.equals("/v1/oauth/tokens")) {
            String form = new String(body, StandardCharsets.UTF_8);
            if (!required.clientSecret().equals(RESTUtil.decodeFormData(form).get("client_secret"))) {
                throw new NotAuthorizedException("refused %s", form);
            }
            return Map.of("access_token", required.token(), "token_type", "bearer");
        }
        if (required != null && !("Bearer " + required.token()).equals(header)) {
            throw new NotAuthorizedException("refused %s", header);
        }
        return route(path.split("/", -1), body);
    }

    /** The paths are {@code /v1/config} and the prefixes of {@code /v1/namespaces/N/tables/T}. */
    private Object route(String[] path, byte[] body) throws IOException {
        if (away) {
            throw new IllegalStateException("down for maintenance");
        }
        return switch (path.length) {
            case 3 ->
                path[2].equals("config")
                        ? ConfigResponse.builder().build()
                        : CatalogHandlers.createNamespace(catalog, json.readValue(body, CreateNamespaceRequest.class));
            case 4 -> CatalogHandlers.loadNamespace(catalog, Namespace.of(path[3]));
            case 5 ->
                CatalogHandlers.createTable(
                        catalog, Namespace.of(path[3]), json.readValue(body, CreateTableRequest.class));
            default -> {
                TableIdentifier table = TableIdentifier.of(path[3], path[5]);
                if (body.length == 0) {
                    yield CatalogHandlers.loadTable(catalog, table, SnapshotMode.ALL);
                }
                UpdateTableRequest update = json.readValue(body, UpdateTableRequest.class);
                yield nextCommit
                        .getAndSet(Supplier::get)
                        .apply(() -> CatalogHandlers.updateTable(catalog, table, update));
            }
        };
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
