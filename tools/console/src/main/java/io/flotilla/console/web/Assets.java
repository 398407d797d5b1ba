package io.flotilla.console.web;

import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The styles, scripts and images under {@code /assets/}, read from the class path on first use. Thread-safe. */
final class Assets {
    private static final Pattern PATH = Pattern.compile("/assets/[\\w-]+(\\.iife)?(\\.min)?\\.(css|js|svg)");
    private static final String OWN = "/io/flotilla/console/assets/";
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Map<String, String> TYPES =
            Map.of("css", "text/css; charset=utf-8", "js", "text/javascript; charset=utf-8", "svg", "image/svg+xml");

    private final Map<String, Response> loaded = new ConcurrentHashMap<>();

    /** Assets change only with the broker's version, and so only when it restarts. */
    private final String tag = '"' + Tokens.next() + '"';

    Optional<Response> find(Request request) {
        if (!PATH.matcher(request.path()).matches()) {
            return Optional.empty();
        }
        String name = request.path().substring("/assets/".length());
        return Optional.ofNullable(loaded.computeIfAbsent(name, Assets::load))
                .map(asset ->
                        request.header("if-none-match").equals(tag) ? Response.of(304, type(name), new byte[0]) : asset)
                .map(asset -> asset.with("etag", tag).with("cache-control", "no-cache"));
    }

    private static @Nullable Response load(String name) {
        try (InputStream in = Assets.class.getResourceAsStream((name.startsWith("uPlot") ? UPLOT : OWN) + name)) {
            return in == null ? null : Response.of(200, type(name), in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String type(String name) {
        return Objects.requireNonNull(TYPES.get(name.substring(name.lastIndexOf('.') + 1)));
    }
}
