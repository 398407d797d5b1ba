package io.flotilla.registry.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.http.server.Request;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The table of the API's methods and paths. Filled once, and then only read. */
final class Routes {
    /** Answers a call with a value for {@link Json#bytes}, a {@link Verbatim} text, or a stream, which becomes an array. */
    interface Endpoint {
        CompletableFuture<?> answer(Call call, RegistryState state);
    }

    /** A body that is sent as it is. */
    record Verbatim(int status, String text) {}

    /** What an endpoint needs before it runs. */
    enum Needs {
        NOTHING,
        STATE,
        PARSER
    }

    record Route(String method, List<String> path, Needs needs, Endpoint endpoint) {}

    record Match(Route route, @Nullable String context, Map<String, String> variables) {}

    private final List<Route> routes = new ArrayList<>();

    /** Adds a route such as {@code GET /subjects/{subject}}. */
    void add(String route, Needs needs, Endpoint endpoint) {
        String[] parts = route.split(" ", 2);
        routes.add(new Route(parts[0], segments(parts[1]), needs, endpoint));
    }

    /** Adds a route that changes nothing. */
    void query(String route, Needs needs, BiFunction<Call, RegistryState, Object> endpoint) {
        add(route, needs, (call, state) -> completedFuture(endpoint.apply(call, state)));
    }

    void get(String path, BiFunction<Call, RegistryState, Object> endpoint) {
        query("GET " + path, Needs.STATE, endpoint);
    }

    /** Finds the route of a request, or throws a {@link RegistryException}. */
    Match find(Request request) {
        List<String> path = segments(request.path()).stream()
                .map(segment -> Call.decode(segment.replace("+", "%2B")))
                .toList();
        boolean inContext = path.size() > 2 && path.get(0).equals("contexts");
        List<String> rest = inContext ? path.subList(2, path.size()) : path;
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        List<String> allowed = new ArrayList<>();
        for (Route route : routes) {
            Map<String, String> variables = variables(route.path(), rest);
            if (variables != null && route.method().equals(method)) {
                return new Match(route, inContext ? Call.contextNamed(path.get(1)) : null, variables);
            } else if (variables != null) {
                allowed.add(route.method());
            }
        }
        throw allowed.isEmpty()
                ? Code.NO_ROUTE.because("HTTP 404 Not Found")
                : Code.METHOD_NOT_ALLOWED.because(
                        "HTTP 405 Method Not Allowed; this path takes " + String.join(", ", allowed));
    }

    private static @Nullable Map<String, String> variables(List<String> template, List<String> path) {
        if (template.size() != path.size()) {
            return null;
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            String part = template.get(i);
            if (part.startsWith("{") && !path.get(i).isEmpty()) {
                variables.put(part.substring(1, part.length() - 1), path.get(i));
            } else if (!part.equals(path.get(i))) {
                return null;
            }
        }
        return variables;
    }

    /** Ignores slashes at both ends. An empty segment between others stays, so that a missing subject never shifts the rest. */
    private static List<String> segments(String path) {
        return Arrays.stream(path.split("/", 0)).dropWhile(String::isEmpty).toList();
    }
}
