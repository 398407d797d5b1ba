package io.flotilla.registry.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.registry.rules.Lookups;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.schemas.text.JsonText;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One admitted request. Its methods throw a {@link RegistryException} for bad input.
 *
 * @param context from the path's prefix {@code /contexts/NAME}; null without one
 * @param variables the decoded parts of the path, by their names in the route
 */
record Call(
        Request request,
        AuditEvent.Caller caller,
        Rights rights,
        @Nullable String context,
        Map<String, String> variables,
        Map<String, List<String>> query) {
    private static final int MAX_SUBJECT_CHARS = 1_024;
    private static final Pattern CONTEXT_NAME = Pattern.compile("\\.[\\w.-]{0,254}");
    private static final String EVERY_CONTEXT = ":*:";

    static Map<String, List<String>> parseQuery(String query) {
        Map<String, List<String>> values = new HashMap<>();
        for (String pair : query.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            values.computeIfAbsent(decode(parts[0]), name -> new ArrayList<>())
                    .add(parts.length == 2 ? decode(parts[1]) : "");
        }
        return values;
    }

    static String decode(String encoded) {
        try {
            // The server reads each byte of the request line as one character.
            return URLDecoder.decode(new String(encoded.getBytes(ISO_8859_1), UTF_8), UTF_8);
        } catch (IllegalArgumentException e) {
            throw Code.BAD_REQUEST.because("The URL has a malformed percent escape");
        }
    }

    /** Reads a context's name, written with or without its dot and colons. */
    static String contextNamed(String text) {
        String name = text.replaceAll("^:|:$", "");
        return name.startsWith(".") ? name : "." + name;
    }

    /** Whose turn it is in queues. */
    String client() {
        return caller.address() + " " + caller.principal();
    }

    String variable(String name) {
        return variables.getOrDefault(name, "");
    }

    List<String> values(String name) {
        return query.getOrDefault(name, List.of());
    }

    String text(String name) {
        return values(name).isEmpty() ? "" : values(name).get(0);
    }

    boolean flag(String name) {
        return text(name).equalsIgnoreCase("true");
    }

    /** Older clients fail on fields that they do not know. */
    boolean takesNewFields() {
        return request.header("confluent-accept-unknown-properties").equalsIgnoreCase("true");
    }

    Subject qualify(String name) {
        return Subject.parse(name, context == null ? Subject.DEFAULT_CONTEXT : context);
    }

    /** The subject or context whose settings the path names. */
    Subject scope() {
        return qualify(variable("subject"));
    }

    /** The path's subject, or what it is an alias for. */
    Subject subject(RegistryState state) {
        Subject subject = state.resolveAlias(scope());
        if (subject.isContext()) {
            throw Code.INVALID_SUBJECT.because("The specified subject '" + subject + "' is not valid: it has no name");
        }
        return subject;
    }

    /** The same, if the caller may read it. */
    Subject readableSubject(RegistryState state) {
        Subject subject = subject(state);
        rights.requireRead(state, subject);
        return subject;
    }

    /** Refuses a name that no new subject may have. */
    static Subject checked(Subject subject) {
        String name = subject.name();
        if (name.length() > MAX_SUBJECT_CHARS
                || name.chars().anyMatch(Character::isISOControl)
                || name.startsWith(EVERY_CONTEXT)
                || List.of("*", "__GLOBAL", "__EMPTY").contains(name)
                || !CONTEXT_NAME.matcher(subject.context()).matches()) {
            throw Code.INVALID_SUBJECT.because(
                    "The specified subject '" + subject + "' is not valid. A subject has at most " + MAX_SUBJECT_CHARS
                            + " characters and no control characters; a context has letters, digits, '.', '_' and '-'.");
        }
        return subject;
    }

    /** The readable subjects that {@code subjectPrefix} selects; without it and without a context, those that the fallback does. */
    Stream<Subject> subjects(RegistryState state, String fallback) {
        String prefix = query.containsKey("subjectPrefix") || context != null ? text("subjectPrefix") : fallback;
        boolean everyContext = prefix.startsWith(EVERY_CONTEXT);
        Subject start = qualify(everyContext ? prefix.substring(EVERY_CONTEXT.length()) : prefix);
        return (everyContext && context == null ? state.subjects().stream() : state.subjectsIn(start.context()))
                .filter(subject -> subject.name().startsWith(start.name()) && rights.mayRead(state, subject));
    }

    /** The path's version, or {@link Lookups#LATEST}. */
    int version() {
        String text = variable("version");
        int version =
                text.equalsIgnoreCase("latest") ? Lookups.LATEST : integer(text).orElse(0);
        if (version < 1 && version != Lookups.LATEST) {
            throw Code.INVALID_VERSION.because("The specified version '" + text
                    + "' is not a valid version id. Allowed values are between [1, 2^31-1] and the string \"latest\"");
        }
        return version;
    }

    static OptionalInt integer(String text) {
        try {
            return OptionalInt.of(Integer.parseInt(text));
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    /** Applies {@code offset} and {@code limit}; a negative limit is none. */
    <T> Stream<T> page(Stream<T> all) {
        int limit = number("limit", -1);
        return all.skip(Math.max(0, number("offset", 0))).limit(limit < 0 ? Long.MAX_VALUE : limit);
    }

    private int number(String name, int fallback) {
        return text(name).isEmpty()
                ? fallback
                : integer(text(name))
                        .orElseThrow(() -> Code.BAD_REQUEST.because("The parameter " + name + " must be a number"));
    }

    JsonNode body() {
        JsonNode body;
        try {
            body = Json.parse(JsonText.withoutByteOrderMark(request.body()));
        } catch (IllegalArgumentException e) {
            throw Code.BAD_REQUEST.because("The body is not valid JSON: " + e.getMessage());
        }
        if (!body.isObject()) {
            throw (body.isMissingNode() || body.isNull() ? Code.UNPROCESSABLE : Code.BAD_REQUEST)
                    .because("The body must be a JSON object");
        }
        return body;
    }
}
