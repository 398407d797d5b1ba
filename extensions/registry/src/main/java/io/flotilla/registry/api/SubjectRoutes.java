package io.flotilla.registry.api;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.registry.rules.Deletions;
import io.flotilla.registry.rules.Lookups;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The routes that read and delete subjects and their versions. */
record SubjectRoutes(Backend backend, Formats formats) {
    private static final String VERSION = "/subjects/{subject}/versions/{version}";

    void addTo(Routes routes) {
        routes.get("/subjects", SubjectRoutes::subjects);
        routes.get("/subjects/{subject}/versions", SubjectRoutes::versions);
        routes.get("/subjects/{subject}/metadata", this::latestWithMetadata);
        routes.get(VERSION, (call, state) -> formats.version(call, state, version(call, state, call.flag("deleted"))));
        routes.get(
                VERSION + "/schema",
                (call, state) -> new Routes.Verbatim(
                        200, formats.text(call, state, version(call, state, call.flag("deleted")))));
        routes.get(VERSION + "/referencedby", SubjectRoutes::referrers);
        routes.add("DELETE /subjects/{subject}", Routes.Needs.STATE, this::deleteSubject);
        routes.add("DELETE " + VERSION, Routes.Needs.STATE, this::deleteVersion);
    }

    private static Object subjects(Call call, RegistryState state) {
        return call.page(call.subjects(state, ":*:")
                .filter(subject -> isListed(call, state.latest(subject, false) == null))
                .map(Subject::toString));
    }

    private static Object versions(Call call, RegistryState state) {
        return call.page(
                Lookups.versions(state, call.readableSubject(state), call.flag("deleted") || call.flag("deletedOnly"))
                        .stream()
                        .filter(version -> isListed(call, version.deleted()))
                        .map(version -> version.deleted() && call.flag("deletedAsNegative")
                                ? -version.number()
                                : version.number()));
    }

    private static boolean isListed(Call call, boolean deleted) {
        return call.flag("deletedOnly") ? deleted : !deleted || call.flag("deleted");
    }

    private static Version version(Call call, RegistryState state, boolean withDeleted) {
        int number = call.version();
        Subject subject = call.subject(state);
        // No version has the number LATEST, so that needs the right on the subject.
        call.rights().requireRead(state, new VersionKey(subject, number));
        return Lookups.version(state, subject, number, withDeleted);
    }

    private static Object referrers(Call call, RegistryState state) {
        return call.page(state.referrers(
                        version(call, state, call.version() != Lookups.LATEST).key())
                .filter(referrer -> (call.flag("deleted") || !referrer.deleted())
                        && call.rights().mayRead(state, referrer.key()))
                .map(Version::id)
                .distinct()
                .sorted());
    }

    private Object latestWithMetadata(Call call, RegistryState state) {
        List<String> keys = call.values("key");
        List<String> values = call.values("value");
        if (keys.size() != values.size()) {
            throw Code.BAD_REQUEST.because("Give one value for each key");
        }
        return Lookups.versions(state, call.readableSubject(state), call.flag("deleted")).stream()
                .filter(version -> IntStream.range(0, keys.size())
                        .allMatch(i -> values.get(i).equals(version.content().property(keys.get(i)))))
                .max(Comparator.comparingInt(Version::number))
                .map(version -> formats.version(call, state, version))
                .orElseThrow(() -> Code.SCHEMA_NOT_FOUND.because("Schema not found"));
    }

    private CompletableFuture<?> deleteSubject(Call call, RegistryState state) {
        Subject subject = call.subject(state);
        call.rights().require(Operation.DELETE, state, subject);
        boolean permanent = call.flag("permanent");
        return backend.change(
                call,
                subject,
                permanent ? "delete permanently" : "delete",
                edit -> Deletions.subject(edit, subject, permanent));
    }

    private CompletableFuture<?> deleteVersion(Call call, RegistryState state) {
        int number = call.version();
        Subject subject = call.subject(state);
        call.rights().require(Operation.DELETE, state, subject);
        boolean permanent = call.flag("permanent");
        String detail = "delete version " + call.variable("version") + (permanent ? " permanently" : "");
        return backend.change(call, subject, detail, edit -> Deletions.version(edit, subject, number, permanent));
    }
}
