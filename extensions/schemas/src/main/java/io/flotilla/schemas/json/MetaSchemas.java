package io.flotilla.schemas.json;

import com.networknt.schema.SchemaRegistry;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The drafts' own schemas, from the validation library's jar. Thread-safe. */
final class MetaSchemas {
    /** Matches a fixed set of names, so no schema can choose another resource. */
    private static final Pattern BUNDLED = Pattern.compile(
            "https?://json-schema\\.org(/draft-0[467]/schema|/draft/(?:2019-09|2020-12)/(?:schema|meta/"
                    + "(?:applicator|content|core|format|format-annotation|format-assertion|meta-data|unevaluated|validation)))");

    private static final Map<String, SchemaSource> SOURCES = new ConcurrentHashMap<>();
    private static final Map<Draft, SchemaGraph> GRAPHS = new ConcurrentHashMap<>();

    private MetaSchemas() {}

    static @Nullable SchemaSource source(String uri) {
        Matcher name = BUNDLED.matcher(uri);
        return name.matches() ? SOURCES.computeIfAbsent(name.group(1), MetaSchemas::read) : null;
    }

    static SchemaGraph of(Draft draft) {
        return GRAPHS.computeIfAbsent(draft, _ -> {
            String text = "{\"$ref\":\"" + draft.dialect().getId() + "\"}";
            try {
                return new SchemaGraph(new SchemaSource(SchemaType.JSON, text), SchemaLimits.DEFAULT, true);
            } catch (InvalidSchemaException e) {
                throw new IllegalStateException("The meta-schema of " + draft + " is missing or invalid", e);
            }
        });
    }

    private static @Nullable SchemaSource read(String resource) {
        try (InputStream in = SchemaRegistry.class.getResourceAsStream(resource)) {
            return in == null
                    ? null
                    : new SchemaSource(SchemaType.JSON, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
