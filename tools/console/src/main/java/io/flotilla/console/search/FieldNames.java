package io.flotilla.console.search;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.flotilla.broker.config.read.NearestName;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A sample of the paths that records have, to suggest one for a mistyped path. Each name has a dot before it. For one thread. */
final class FieldNames {
    private static final int MAX_DOCUMENTS = 200;
    private static final int MAX_PATHS = 1_000;
    private static final int MAX_PATH_CHARS = 200;

    /** By their {@link #simplified} form. */
    private final Map<String, String> paths = new LinkedHashMap<>();

    private int documents;

    boolean wantsMore() {
        return documents < MAX_DOCUMENTS && paths.size() < MAX_PATHS;
    }

    /** Takes a parser that has not started. */
    void add(JsonParser parser) throws IOException {
        documents++;
        parser.nextToken();
        add(parser, "");
    }

    private void add(JsonParser parser, String path) throws IOException {
        if (path.length() > MAX_PATH_CHARS || paths.size() >= MAX_PATHS) {
            parser.skipChildren();
            return;
        }
        if (!path.isEmpty()) {
            paths.putIfAbsent(simplified(path), path);
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                add(parser, path);
            }
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                add(parser, path + "." + name);
            }
        }
    }

    /** Returns a path with nearly the same letters, else one that has this path deeper inside, else null. */
    @Nullable
    String nearest(String path) {
        String wanted = simplified(path.replaceAll("\\[\\d+]", ""));
        String similar = NearestName.of(wanted, paths.keySet());
        if (similar != null) {
            return paths.get(similar);
        }
        return paths.keySet().stream()
                .filter(known -> known.endsWith("." + wanted))
                .findFirst()
                .map(paths::get)
                .orElse(null);
    }

    /** Makes {@code order_id} and {@code orderId} equal. */
    private static String simplified(String path) {
        return TextFilter.fold(path.startsWith(".") ? path.substring(1) : path).replace("_", "");
    }
}
