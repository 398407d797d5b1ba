package io.flotilla.registry.rules;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.rules.ParsedSchemas.Form;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Reference;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import io.flotilla.schemas.avro.AvroSchema;
import io.flotilla.schemas.model.Compatibility;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
    private final Consumer<VersionKey> readable;
    private final Runnable pause;

    /** As sent, with the references' versions resolved. */
    private final Content sent;

    private final Content merged;
    private final SchemaSource source;
    private final Collection<Version> referenced;
    private @Nullable Schema schema;

    /** Why {@link #schema} parsed only leniently; null if it has no flaw. */
    private @Nullable InvalidSchemaException flaw;

    /**
     * Resolves the references.
     *
     * @param readable throws unless the user may read a version; gets every version that is referred to, or that a reason may quote
     * @param pause runs before each earlier version is compared, so that a long history holds up no other client
     */
    public Candidate(
            ParsedSchemas parsed,
            RegistryState state,
            Subject subject,
            Content request,
            boolean normalize,
            Consumer<VersionKey> readable,
            Runnable pause) {
        this.parsed = parsed;
        this.state = state;
        this.subject = subject;
        this.readable = readable;
        this.pause = pause;
        this.config = state.config(subject);
        this.normalize = normalize || config.path("normalize").asBoolean();
        request.references().forEach(reference -> readable.accept(reference.target(subject.context())));
        Version latest = state.latest(subject, false);
        this.sent = completed(request, latest);
        long next = latest == null ? 1 : state.versions(subject).lastKey() + 1L;
        this.merged = Annotations.merge(sent, latest == null ? null : latest.content(), next, config);
        Sources sources = parsed.sources(state);
        try {
            this.source = sources.of(subject.context(), sent);
        } catch (InvalidSchemaException e) {
            throw invalid(e);
        }
        this.referenced = sources.referenced();
        referenced.forEach(version -> readable.accept(version.key()));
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

    /**
     * Returns the version of the subject that is this schema; null if there is none. One with the same spelling wins, so that two stored
     * spellings of a schema each keep their id.
     */
    public @Nullable Version find(boolean withDeleted) {
        Version same = findSame(withDeleted);
        return same != null ? same : findEquivalent(withDeleted);
    }

    /** Finds a version with the same references and the same printed text. */
    @Nullable
    Version findSame(boolean withDeleted) {
        List<Version> similar =
                similar(withDeleted).filter(this::hasSameReferences).toList();
        for (Version version : similar) {
            if (!version.deleted() && version.content().text().equals(sent.text())) {
                return version;
            }
        }
        return firstEqual(similar, normalize ? Form.NORMALIZED : Form.PRINTED);
    }

    /** Finds an Avro version with its properties in another order, or with references to the types that this schema writes out. */
    @Nullable
    Version findEquivalent(boolean withDeleted) {
        if (source.type() != SchemaType.AVRO) {
            return null;
        }
        return firstEqual(
                similar(withDeleted)
                        .filter(version -> sent.references().isEmpty() || hasSameReferences(version))
                        .toList(),
                Form.RESOLVED);
    }

    private @Nullable Version firstEqual(List<Version> versions, Form form) {
        String digest = form.digestOf(lenient());
        for (Version version : versions) {
            pause.run();
            if (parsed.digestOf(state, version, form).equals(digest)) {
                return version;
            }
        }
        return null;
    }

    /** Live versions come before deleted ones, and then the newest first. */
    private Stream<Version> similar(boolean withDeleted) {
        return state.versions(subject).descendingMap().values().stream()
                .filter(version -> (withDeleted || !version.deleted()) && hasSameTypeAndContract(version.content()))
                .sorted(Comparator.comparing(Version::deleted));
    }

    private boolean hasSameReferences(Version version) {
        return ordered(version.content().references()).equals(ordered(sent.references()));
    }

    /** A request without metadata or rules matches any. */
    private boolean hasSameTypeAndContract(Content other) {
        return other.type().equals(sent.type())
                && (sent.metadata() == null || Objects.equals(other.metadata(), merged.metadata()))
                && (sent.ruleSet() == null || Objects.equals(other.ruleSet(), merged.ruleSet()));
    }

    /** The {@linkplain Schema#names record types} that the schema declares. */
    public List<String> typeNames() {
        return lenient().names();
    }

    /** Returns why the schema may not follow the subject's versions; empty if it may. */
    public List<String> problems() {
        return problems(state.versions(subject, false));
    }

    /** Returns why the schema may not follow these versions, of which the oldest is first. */
    public List<String> problems(List<Version> earlier) {
        Schema candidate = withPolicy(validated());
        boolean validateFields = config.path("validateFields").asBoolean();
        Compatibility level =
                Compatibility.named(config.path("compatibilityLevel").asText()).orElse(Compatibility.BACKWARD);
        List<String> problems = new ArrayList<>(conflicts(candidate, level, earlier));
        if (validateFields) {
            problems.addAll(0, ContractChecks.reservedFieldsInUse(candidate, merged));
        }
        if (!problems.isEmpty()) {
            problems.add("{validateFields: '" + validateFields + "', compatibility: '" + level + "'}");
        }
        return problems;
    }

    private Schema withPolicy(Schema reader) {
        return config.path("compatibilityPolicy").asText().equalsIgnoreCase("LENIENT")
                ? reader.withLenientPolicy()
                : reader;
    }

    private List<String> conflicts(Schema candidate, Compatibility level, List<Version> earlier) {
        String group = config.path("compatibilityGroup").asText("");
        List<Version> relevant = level.relevant(earlier.stream()
                .filter(version ->
                        group.isEmpty() || Objects.equals(version.content().property(group), merged.property(group)))
                .toList());
        // One at a time, so that a long history is never in memory at once.
        for (int i = relevant.size() - 1; i >= 0; i--) {
            pause.run();
            Version old = relevant.get(i);
            List<String> problems = level.check(
                    candidate, List.of(new Compatibility.Version(old.number(), withPolicy(parsed.of(state, old)))));
            if (!problems.isEmpty()) {
                parsed.referenced(state, old).forEach(version -> readable.accept(version.key()));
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
        Schema valid = validated();
        return merged.with(normalize ? valid.normalizedText() : valid.textToStore(), ordered(sent.references()));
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

    /** The schema, if the settings allow it as a new version. */
    private Schema validated() {
        Schema candidate = lenient();
        JsonNode validate = config.path("validateNewSchemas");
        if (flaw != null && (validate.isBoolean() ? validate.booleanValue() : !followsFlawedVersion())) {
            throw invalid(flaw);
        }
        if (validate.booleanValue() && candidate instanceof AvroSchema avro) {
            try {
                avro.requireValidNamespaces();
            } catch (InvalidSchemaException e) {
                throw invalid(e);
            }
        }
        if (config.path("validateRules").asBoolean()) {
            ContractChecks.requireValidRules(merged);
        }
        return candidate;
    }

    /** An imported subject must be able to evolve, and correcting a name would be an incompatible change. */
    private boolean followsFlawedVersion() {
        Version latest = state.latest(subject, false);
        return latest != null && parsed.hasFlaws(state, latest);
    }

    /** A schema that is already registered may have mistakes that a new one may not. */
    private Schema lenient() {
        if (schema == null) {
            try {
                schema = parsed.parse(source, false);
            } catch (InvalidSchemaException strictRefusal) {
                flaw = strictRefusal;
                try {
                    schema = parsed.parse(source, true);
                } catch (InvalidSchemaException e) {
                    throw invalid(e);
                }
            }
        }
        return schema;
    }

    private static RegistryException invalid(InvalidSchemaException cause) {
        return Code.INVALID_SCHEMA.because("Invalid schema: " + cause.getMessage());
    }
}
