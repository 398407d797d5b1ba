package io.flotilla.console.web;

import io.flotilla.broker.http.server.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The console's pages and actions by path, in which {@code {name}} stands for one segment. Filled before the console starts. */
public final class Router {
    private final List<Route> routes = new ArrayList<>();

    /** Answers a request, on a worker thread. It may block, and may throw a {@link Refusal} or a {@link ClientException}. */
    @FunctionalInterface
    public interface Handler {
        Response handle(Visit visit);
    }

    private record Route(String method, List<String> pattern, Handler handler) {}

    /** A handler, with the values of its path's variables. */
    record Match(Handler handler, Map<String, String> variables) {}

    /** Adds a page, which must change nothing. */
    public void get(String path, Handler handler) {
        routes.add(new Route("GET", segments(path), handler));
    }

    /** Adds an action. It runs only with a valid CSRF token, and never in a read-only console. */
    public void post(String path, Handler handler) {
        routes.add(new Route("POST", segments(path), handler));
    }

    /** Returns the paths that {@link #get} has added. */
    public List<String> pages() {
        return paths("GET");
    }

    /** Returns the paths that {@link #post} has added. */
    public List<String> actions() {
        return paths("POST");
    }

    private List<String> paths(String method) {
        return routes.stream()
                .filter(route -> route.method().equals(method))
                .map(route -> route.pattern().size() == 1 ? "/" : String.join("/", route.pattern()))
                .toList();
    }

    Match match(String method, String path) {
        List<String> segments = segments(path);
        for (Route route : routes) {
            Map<String, String> variables = route.method().equals(method) ? bind(route.pattern(), segments) : null;
            if (variables != null) {
                return new Match(route.handler(), variables);
            }
        }
        throw Refusal.notFound("The console has no such page.");
    }

    private static @Nullable Map<String, String> bind(List<String> pattern, List<String> segments) {
        if (pattern.size() != segments.size()) {
            return null;
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < pattern.size(); i++) {
            String part = pattern.get(i);
            if (part.startsWith("{")) {
                variables.put(part.substring(1, part.length() - 1), Links.decode(segments.get(i)));
            } else if (!part.equals(segments.get(i))) {
                return null;
            }
        }
        return variables;
    }

    private static List<String> segments(String path) {
        return List.of(path.replaceFirst("/$", "").split("/", -1));
    }
}
