package io.flotilla.wire.schema;

import io.flotilla.wire.schema.Definition.Kind;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Writes what an {@code api} yields besides its two records: a constant of {@code ApiKey}, and the request's link to its response. */
@NullMarked
final class ApiGenerator {
    static final String PACKAGE = "io.flotilla.wire.frame";

    private static final String API_KEY = """
            // Generated from all schemas; do not edit.
            package %s;

            import io.flotilla.wire.message.*;
            import java.util.Optional;

            /** The APIs that have a schema, in the order of their numbers. A broker offers those for which it has a handler. */
            public enum ApiKey implements ApiTraits {
            %s    ;

                /** Indexed by number, and null where no API has it. */
                private static final ApiKey[] BY_NUMBER = new ApiKey[Short.MAX_VALUE + 1];

                static {
                    for (ApiKey key : values()) {
                        BY_NUMBER[key.number()] = key;
                    }
                }

                private final Api definition;

                ApiKey(Api definition) {
                    this.definition = definition;
                }

                /** The API with a number as sent by a client, if it is known here. */
                public static Optional<ApiKey> of(int number) {
                    return number < 0 || number >= BY_NUMBER.length ? Optional.empty() : Optional.ofNullable(BY_NUMBER[number]);
                }

                @Override
                public Api definition() {
                    return definition;
                }
            }
            """;

    private ApiGenerator() {}

    /**
     * Returns the source of {@code ApiKey} by its file name. Returns nothing for schemas without an API, so that those of the tests do
     * not hide the real enum.
     *
     * @throws SchemaException if two APIs have one number
     */
    static Map<String, String> apiKeySource(Collection<Definition> messages) {
        SortedMap<Integer, Definition> requests = new TreeMap<>();
        for (Definition message : messages) {
            Definition other = message.kind() == Kind.REQUEST ? requests.put(message.apiKey(), message) : null;
            if (other != null) {
                throw new SchemaException(
                        message.source(), 1, "api key " + message.apiKey() + " already belongs to " + other.apiName());
            }
        }
        StringBuilder constants = new StringBuilder();
        for (Definition request : requests.values()) {
            String name = request.apiName().replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_");
            constants.append("    " + name.toUpperCase(Locale.ROOT) + "(" + request.name() + ".API),\n");
        }
        return requests.isEmpty() ? Map.of() : Map.of("ApiKey.java", API_KEY.formatted(PACKAGE, constants));
    }

    /** Writes the methods of {@code ApiRequest} into the request that {@code response} answers. */
    static void responseMethods(Definition response, JavaText java) {
        java.line("@Override").line("public Class<%s> responseType() {", response.name());
        java.line("return %s.class;", response.name()).line("}").line("");
        if (field(response, "errorCode").isEmpty()) {
            return;
        }
        String message = field(response, "errorMessage")
                .map(field -> field.nullable().isEmpty()
                        ? ".errorMessage(errorMessage == null ? \"\" : errorMessage)"
                        : ".errorMessage(errorMessage)")
                .orElse("");
        java.line("@Override").line("public %s errorResponse(short errorCode, String errorMessage) {", response.name());
        java.line("return %s.builder().errorCode(errorCode)%s.build();", response.name(), message);
        java.line("}").line("");
    }

    private static Optional<Field> field(Definition message, String name) {
        return message.root().fields().stream()
                .filter(field -> field.name().equals(name))
                .findFirst();
    }
}
