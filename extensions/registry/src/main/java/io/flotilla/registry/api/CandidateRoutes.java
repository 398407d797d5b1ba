package io.flotilla.registry.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.registry.rules.Candidate;
import io.flotilla.registry.rules.Lookups;
import io.flotilla.registry.rules.Registration;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The routes that take a schema: to register it, to look it up, or to check its compatibility. */
record CandidateRoutes(Backend backend, Formats formats) {
    void addTo(Routes routes) {
        routes.add(
                "POST /subjects/{subject}/versions",
                Routes.Needs.PARSER,
                (call, state) -> register(call, state, backend.thread.deadline()));
        routes.query("POST /subjects/{subject}", Routes.Needs.PARSER, this::lookUp);
        routes.query("POST /compatibility/subjects/{subject}/versions", Routes.Needs.PARSER, this::check);
        routes.query("POST /compatibility/subjects/{subject}/versions/{version}", Routes.Needs.PARSER, this::check);
    }

    private CompletableFuture<?> register(Call call, RegistryState state, long deadline) {
        Subject subject = Call.checked(call.subject(state));
        if (!call.rights()
                .mayWrite(
                        state,
                        subject,
                        () -> candidate(call, state, subject, call.body()).typeNames())) {
            return completedFuture(registered(call, readableMatch(Operation.WRITE, call, state, subject, false)));
        }
        // An ACL can deny this in spite of WRITE, and responses quote earlier versions.
        call.rights().requireRead(state, subject);
        JsonNode body = call.body();
        // Some clients send 0 or -1 for none.
        int id = given(body, "id", state.mode(subject) == Mode.IMPORT ? 0 : 1);
        if (id != Registration.UNSET && state.mode(subject) == Mode.IMPORT) {
            // All subjects of a context share its ids.
            call.rights().requireOnCluster(Operation.ALTER_CONFIGS);
        }
        Registration registration = Registration.check(
                candidate(call, state, subject, body), id, given(body, "version", 1), backend.capacity);
        Version known = registration.known();
        if (known != null) {
            return completedFuture(registered(call, known));
        }
        return backend.register(call, subject, registration)
                .thenComposeAsync(
                        added -> {
                            if (added.isEmpty() && backend.thread.isPast(deadline)) {
                                throw Code.TIMED_OUT.because("Subject '" + subject
                                        + "' changed each time that the schema was checked. Try again.");
                            }
                            CompletableFuture<?> answer = added.isPresent()
                                    ? completedFuture(registered(call, added.get()))
                                    : backend.run(call, true, (again, newer) -> register(again, newer, deadline));
                            return answer;
                        },
                        backend.answers);
    }

    /**
     * Protobuf serializers register and look up each file that they import, also a shared one. So a caller that lacks the right on a
     * subject still gets the version that equals its schema, if it may read that version. Every other outcome is the same denial.
     */
    private Version readableMatch(
            Operation lacked, Call call, RegistryState state, Subject subject, boolean withDeleted) {
        Predicate<Version> readable = version -> call.rights().mayRead(state, version.key());
        Version match;
        try {
            match = state.versions(subject, withDeleted).stream().anyMatch(readable) && isPlain(call.body())
                    ? candidate(call, state, subject, call.body()).find(withDeleted)
                    : null;
        } catch (RegistryException mayQuoteTheSubject) {
            match = null;
        }
        if (match == null || !readable.test(match)) {
            throw call.rights().deny(lacked, subject);
        }
        return match;
    }

    /** Whether a body has its own text, and leaves the id and the version to the registry. */
    private static boolean isPlain(JsonNode body) {
        return !body.path("schema").asText("").isBlank()
                && given(body, "id", 1) == Registration.UNSET
                && given(body, "version", 1) == Registration.UNSET;
    }

    private static int given(JsonNode body, String field, int lowest) {
        int number = !body.hasNonNull(field)
                ? Registration.UNSET
                : Call.integer(body.get(field).asText())
                        .orElseThrow(() -> Code.UNPROCESSABLE.because(
                                "The field " + field + " must be a whole number below 2^31"));
        return number < lowest ? Registration.UNSET : number;
    }

    private static Object registered(Call call, Version version) {
        return call.takesNewFields()
                ? Formats.stored(call, version)
                : Json.object().put("id", version.id());
    }

    private Object lookUp(Call call, RegistryState state) {
        Subject subject = call.subject(state);
        if (!call.rights().mayRead(state, subject)) {
            return formats.version(
                    call, state, readableMatch(Operation.DESCRIBE, call, state, subject, call.flag("deleted")));
        }
        JsonNode body = call.body();
        if (state.latest(subject, call.flag("deleted")) == null) {
            throw Lookups.subjectNotFound(subject);
        }
        Version version = candidate(call, state, subject, body).find(call.flag("deleted"));
        if (version == null) {
            throw Code.SCHEMA_NOT_FOUND.because("Schema not found");
        }
        return formats.version(call, state, version);
    }

    /** Any schema may be the first of a subject, so {@code latest} need not exist. */
    private Object check(Call call, RegistryState state) {
        Subject subject = call.readableSubject(state);
        List<Version> earlier = null;
        if (!call.variable("version").isEmpty()) {
            int number = call.version();
            Version version = number == Lookups.LATEST
                    ? state.latest(subject, false)
                    : state.version(new VersionKey(subject, number));
            if (number != Lookups.LATEST && (version == null || version.deleted())) {
                throw Code.VERSION_NOT_FOUND.because("Version " + number + " not found.");
            }
            earlier = version == null ? List.of() : List.of(version);
        }
        Candidate candidate = candidate(call, state, subject, call.body());
        List<String> problems = earlier == null ? candidate.problems() : candidate.problems(earlier);
        ObjectNode verdict = Json.object().put("is_compatible", problems.isEmpty());
        return call.flag("verbose") ? verdict.set("messages", Json.of(problems)) : verdict;
    }

    private Candidate candidate(Call call, RegistryState state, Subject subject, JsonNode body) {
        if (body.hasNonNull("schema") && !body.get("schema").isTextual()) {
            throw Code.INVALID_SCHEMA.because(
                    "Invalid schema: the field schema must be a string that holds the schema's text");
        }
        for (String field : List.of("metadata", "ruleSet")) {
            if (body.hasNonNull(field) && !body.get(field).isObject()) {
                throw Code.UNPROCESSABLE.because("The field " + field + " must be an object");
            }
        }
        Content content;
        try {
            content = Content.of(body);
        } catch (IllegalArgumentException e) {
            throw Code.INVALID_SCHEMA.because("Invalid schema: " + e.getMessage());
        }
        return new Candidate(
                backend.parsed,
                state,
                subject,
                content,
                call.flag("normalize"),
                version -> call.rights().requireRead(state, version),
                backend.parsers::pause);
    }
}
