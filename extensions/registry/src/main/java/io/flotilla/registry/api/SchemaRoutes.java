package io.flotilla.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The routes under {@code /schemas}, which find schemas by id or GUID. */
record SchemaRoutes(Formats formats) {
    void addTo(Routes routes) {
        routes.get("/schemas", SchemaRoutes::list);
        routes.get("/schemas/ids/{id}", this::byId);
        routes.get(
                "/schemas/ids/{id}/schema",
                (call, state) -> new Routes.Verbatim(
                        200, formats.text(call, state, call.rights().firstReadable(state, withId(call, state)))));
        routes.get(
                "/schemas/ids/{id}/subjects",
                (call, state) -> call.page(uses(call, state)
                        .map(version -> version.subject().toString())
                        .distinct()));
        routes.get(
                "/schemas/ids/{id}/versions",
                (call, state) -> call.page(uses(call, state).map(Formats::place)));
        routes.get("/schemas/guids/{guid}", this::byGuid);
        routes.get(
                "/schemas/guids/{guid}/ids",
                (call, state) -> readable(call, state, withGuid(call, state))
                        .map(version -> Json.object()
                                .put("context", version.subject().context())
                                .put("id", version.id()))
                        .distinct());
    }

    private static Object list(Call call, RegistryState state) {
        boolean deleted = call.flag("deleted");
        Stream<Version> versions = call.subjects(state, "")
                .flatMap(subject -> call.flag("latestOnly")
                        ? Stream.ofNullable(state.latest(subject, deleted))
                        : state.versions(subject, deleted).stream());
        // No format: the stream is read on the threads that answer everyone.
        return call.page(versions).map(version -> Formats.stored(call, version));
    }

    private Object byId(Call call, RegistryState state) {
        Version version = call.rights().firstReadable(state, withId(call, state));
        ObjectNode schema = formats.schema(call, state, version);
        return call.flag("fetchMaxId")
                ? schema.put("maxId", state.highestId(version.subject().context()))
                : schema;
    }

    private Object byGuid(Call call, RegistryState state) {
        return formats.schema(call, state, call.rights().firstReadable(state, withGuid(call, state)));
    }

    private static Stream<Version> uses(Call call, RegistryState state) {
        return readable(call, state, withId(call, state)).filter(version -> call.flag("deleted") || !version.deleted());
    }

    private static Stream<Version> readable(Call call, RegistryState state, List<Version> versions) {
        call.rights().firstReadable(state, versions);
        return versions.stream().filter(version -> call.rights().mayRead(state, version.key()));
    }

    /** Returns the versions that have the path's id; first those of the parameter {@code subject}, and live ones before deleted ones. */
    private static List<Version> withId(Call call, RegistryState state) {
        int id = Call.integer(call.variable("id")).orElseThrow(() -> Code.NO_ROUTE.because("HTTP 404 Not Found"));
        Subject subject = state.resolveAlias(call.qualify(call.text("subject")));
        List<Version> versions = state.withId(contextOf(call, state, subject, id), id)
                .sorted(Comparator.comparing(
                                (Version version) -> !version.subject().name().equals(subject.name()))
                        .thenComparing(Version::deleted))
                .toList();
        if (versions.isEmpty()) {
            throw Code.SCHEMA_NOT_FOUND.because("Schema " + id + " not found");
        }
        return versions;
    }

    /** A consumer knows its topic, but perhaps not the producer's context. Another context counts only if the id is unknown here. */
    private static String contextOf(Call call, RegistryState state, Subject subject, int id) {
        boolean named = call.context() != null || call.text("subject").startsWith(":.");
        if (named
                || subject.isContext()
                || state.withId(subject.context(), id).findAny().isPresent()) {
            return subject.context();
        }
        return state.contexts().stream()
                .filter(context -> state.withId(new Subject(context, subject.name()), id) != null)
                .findFirst()
                .orElse(subject.context());
    }

    private static List<Version> withGuid(Call call, RegistryState state) {
        String guid = call.variable("guid");
        List<Version> versions = guid.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")
                ? state.withGuid(UUID.fromString(guid)).toList()
                : List.of();
        if (versions.isEmpty()) {
            throw Code.SCHEMA_NOT_FOUND.because("Schema " + guid + " not found");
        }
        return versions;
    }
}
