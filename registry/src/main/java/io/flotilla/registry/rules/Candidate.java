package io.flotilla.registry.rules;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Reference;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import io.flotilla.schemas.model.Compatibility;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A schema that a user has sent for a subject, seen against one state. Made for one request; never use it on an event loop. */
public final class Candidate {
    private static final Comparator<Reference> BY_NAME = Comparator.comparing(Reference::name)
            .thenComparing(Reference::subject)
            .thenComparingInt(Reference::version);

    private final ParsedSchemas parsed;
    private final RegistryState state;
    private final Subject subject;
    private final ObjectNode config;
    private final boolean normalize;
    private final Consumer<Subject> readable;
    private final Runnable pause;

    /** As sent, with the references' versions resolved. */
    private final Content sent;

    private final Content merged;
    private final SchemaSource source;
    private final Collection<Version> referenced;
    private @Nullable Schema schema;

    /**
     * Resolves the references.
     *
     * @param readable throws unless the user may read a subject; gets every subject that is referred to, or that a reason may quote
     * @param pause runs before each earlier version is compared, so that a long history holds up no other client
     */
    public Candidate(
            ParsedSchemas parsed,
            RegistryState state,
            Subject subject,
            Content request,
            boolean normalize,
            Consumer<Subject> readable,
            Runnable pause) {
        this.parsed = parsed;
        this.state = state;
        this.subject = subject;
        this.readable = readable;
        this.pause = pause;
        this.config = state.config(subject);
        this.normalize = normalize || config.path("normalize").asBoolean();
        request.references()
                .forEach(reference ->
                        readable.accept(reference.target(subject.context()).subject()));
        Version latest = state.latest(subject, false);
        this.sent = completed(request, latest);
        this.merged = Annotations.merge(sent, latest == null ? null : latest.content(), config);
        Sources sources = parsed.sources(state);
        try {
            this.source = sources.of(subject.context(), sent);
        } catch (InvalidSchemaException e) {
            throw invalid(e);
        }
        this.referenced = sources.referenced();
        referenced.forEach(version -> readable.accept(version.subject()));
    }

    /** A request with only metadata or rules takes the latest version's schema. A reference to version -1 means the latest. */
    private Content completed(Content request, @Nullable Version latest) {
        if (request.text().isBlank()) {
            if (latest == null || (request.metadata() == null && request.ruleSet() == null)) {
                throw Code.INVALID_SCHEMA.because("Empty schema");
            }
            Content last = latest.content();
            return new Content(last.type(), last.text(), last.references(), request.metadata(), request.ruleSet());
        }
        List<Reference> references = new ArrayList<>();
        for (Reference reference : request.references()) {
            Version newest = reference.version() == -1
                    ? state.latest(reference.target(subject.context()).subject(), false)
                    : null;
            references.add(
                    newest == null ? reference : new Reference(reference.name(), reference.subject(), newest.number()));
        }
        return request.with(request.text(), List.copyOf(references));
    }

    /** Returns the newest version of the subject that is this schema, preferring one that is not deleted; null if there is none. */
    public @Nullable Version find(boolean withDeleted) {
        List<Version> similar = state.versions(subject).descendingMap().values().stream()
                .filter(version -> (withDeleted || !version.deleted()) && matchesApartFromText(version.content()))
                .sorted(Comparator.comparing(Version::deleted))
                .toList();
        for (Version version : similar) {
            if (!version.deleted() && version.content().text().equals(sent.text())) {
                return version;
            }
        }
        String print = ParsedSchemas.digest(
                normalize ? lenient().normalizedText() : lenient().text());
        for (Version version : similar) {
            pause.run();
            if (parsed.print(state, version, normalize).equals(print)) {
                return version;
            }
        }
        return null;
    }

    /** A request without metadata or rules matches any. */
    private boolean matchesApartFromText(Content other) {
        return other.type().equals(sent.type())
                && ordered(other.references()).equals(ordered(sent.references()))
                && (sent.metadata() == null || Objects.equals(other.metadata(), merged.metadata()))
                && (sent.ruleSet() == null || Objects.equals(other.ruleSet(), merged.ruleSet()));
    }

    /** Returns why the schema may not follow the subject's versions; empty if it may. */
    public List<String> problems() {
        String group = config.path("compatibilityGroup").asText("");
        return problems(state.versions(subject, false).stream()
                .filter(version ->
                        group.isEmpty() || Objects.equals(version.content().property(group), merged.property(group)))
                .toList());
    }

    /** Returns why the schema may not follow these versions, of which the oldest is first. */
    public List<String> problems(List<Version> earlier) {
        Schema candidate = strict();
        Compatibility level =
                Compatibility.named(config.path("compatibilityLevel").asText()).orElse(Compatibility.BACKWARD);
        List<Version> relevant = level.relevant(earlier);
        // One at a time, so that a long history is never in memory at once.
        for (int i = relevant.size() - 1; i >= 0; i--) {
            pause.run();
            Version old = relevant.get(i);
            List<String> problems =
                    level.check(candidate, List.of(new Compatibility.Version(old.number(), parsed.of(state, old))));
            if (!problems.isEmpty()) {
                parsed.referenced(state, old).forEach(version -> readable.accept(version.subject()));
                return problems;
            }
        }
        return List.of();
    }

    /** What a registration stores. */
    Content toRegister() {
        for (Reference reference : sent.references()) {
            VersionKey target = reference.target(subject.context());
            if (requireNonNull(state.version(target)).deleted()) {
                throw invalid(Sources.missing(target));
            }
        }
        return merged.with(normalize ? strict().normalizedText() : strict().textToStore(), ordered(sent.references()));
    }

    /** The same with the user's own text, as an outside registry may have stored it. */
    Content unprinted() {
        return merged;
    }

    /** What an import stores: the text as it is, if it parses. */
    Content toImport() {
        lenient();
        return sent;
    }

    /** Whether all that this candidate has looked at is the same in a later state. */
    boolean holdsIn(RegistryState later) {
        return later.versions(subject).equals(state.versions(subject))
                && later.config(subject).equals(config)
                && later.mode(subject) == state.mode(subject)
                && referenced.stream().allMatch(version -> version.equals(later.version(version.key())));
    }

    RegistryState state() {
        return state;
    }

    Subject subject() {
        return subject;
    }

    private List<Reference> ordered(List<Reference> references) {
        return normalize ? references.stream().distinct().sorted(BY_NAME).toList() : references;
    }

    private Schema strict() {
        try {
            if (schema == null) {
                schema = parsed.parse(source, false);
            }
            return schema;
        } catch (InvalidSchemaException e) {
            throw invalid(e);
        }
    }

    /** A schema that is already registered may have mistakes that a new one may not. */
    private Schema lenient() {
        try {
            return strict();
        } catch (RegistryException strictRefusal) {
            try {
                return parsed.parse(source, true);
            } catch (InvalidSchemaException e) {
                throw invalid(e);
            }
        }
    }

    private static RegistryException invalid(InvalidSchemaException cause) {
        return Code.INVALID_SCHEMA.because("Invalid schema: " + cause.getMessage());
    }
}
