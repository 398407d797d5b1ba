package io.flotilla.registry.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The registration of one schema: {@link #check} does the slow part on some state, and {@link #apply} the rest on the newest. */
public final class Registration {
    /** For an id or a version that the request leaves to the registry. */
    public static final int UNSET = -1;

    private final Candidate candidate;
    private final int id;
    private final int number;
    private final Capacity capacity;
    private final Content content;
    private final @Nullable Version known;

    private Registration(
            Candidate candidate, int id, int number, Capacity capacity, Content content, @Nullable Version known) {
        this.candidate = candidate;
        this.id = id;
        this.number = number;
        this.capacity = capacity;
        this.content = content;
        this.known = known;
    }

    /**
     * Parses the schema and checks its compatibility.
     *
     * @throws RegistryException if the schema is refused
     */
    public static Registration check(Candidate candidate, int id, int number, Capacity capacity) {
        RegistryState state = candidate.state();
        Subject subject = candidate.subject();
        boolean imports = state.mode(subject) == Mode.IMPORT;
        // A known schema is neither checked again nor refused for the mode, so its producers always work.
        Version same = candidate.findSame(!imports || id == UNSET);
        Version known = same != null ? same : candidate.findEquivalent(false);
        if (known != null
                && !known.deleted()
                && (id == UNSET || id == known.id())
                && (number == UNSET || number == known.number())) {
            return new Registration(candidate, id, number, capacity, known.content(), known);
        }
        Modes.requireWritable(state, subject);
        if (imports != (id != UNSET)) {
            throw Code.NOT_PERMITTED.because(
                    imports
                            ? "Subject " + subject + " is not in read-write mode: in import mode a schema needs an id"
                            : "Subject " + subject + " is not in import mode, so the registry chooses the id");
        }
        if (imports) {
            return new Registration(candidate, id, number, capacity, candidate.toImport(), null);
        }
        Content content = candidate.toRegister();
        List<String> problems = candidate.problems();
        if (!problems.isEmpty()) {
            throw Code.INCOMPATIBLE.because(
                    "Schema being registered is incompatible with an earlier schema for subject \"" + subject
                            + "\", details: " + problems);
        }
        // A soft-deleted version lends its text, and so its id.
        Content stored = same == null
                ? content
                : content.with(same.content().text(), same.content().references());
        return new Registration(candidate, id, number, capacity, stored, null);
    }

    /** Keeps all ids up to this one from new schemas, in any mode; only an import can still use them. Returns the highest id. */
    public static int reserveIds(Edit edit, String context, int throughId) {
        Modes.requireNotMirrored(edit.state());
        int highest = edit.state().highestId(context);
        if (throughId > highest) {
            edit.reserveIds(context, throughId);
        }
        return Math.max(highest, throughId);
    }

    /** The version that is this schema already, in which case there is nothing to apply. */
    public @Nullable Version known() {
        return known;
    }

    /** Adds the version. Returns nothing, and changes nothing, if the subject has changed since the check. */
    public Optional<Version> apply(Edit edit) {
        RegistryState state = edit.state();
        if (!candidate.holdsIn(state)) {
            return Optional.empty();
        }
        Version version = id == UNSET ? registered(edit) : imported(state);
        Version existing = state.version(version.key());
        if (existing != null
                && (existing.id() != version.id() || !existing.content().equals(version.content()))) {
            throw Code.NOT_PERMITTED.because(
                    "Version " + version.number() + " of subject " + version.subject() + " is another schema");
        }
        if (existing == null || existing.deleted()) {
            capacity.require(
                    state,
                    new Key(version.key()),
                    existing == null ? version.content().size() : 0);
            edit.put(version);
        }
        return Optional.of(version);
    }

    private Version registered(Edit edit) {
        RegistryState state = edit.state();
        String context = candidate.subject().context();
        int next = nextNumber(state);
        if (number != UNSET && number != next) {
            throw Code.INVALID_SCHEMA.because("Version is not one more than previous version: the next is " + next);
        }
        Optional<Version> twin = Stream.of(content, candidate.unprinted())
                .flatMap(state::withContent)
                .filter(version -> version.subject().context().equals(context))
                .findFirst();
        return twin.isPresent()
                ? like(twin.get(), next)
                : fresh(state, after(edit.highestPossibleId(context), "id"), next);
    }

    private Version imported(RegistryState state) {
        int chosen = number == UNSET ? nextNumber(state) : number;
        Version holder =
                state.withId(candidate.subject().context(), id).findFirst().orElse(null);
        if (holder != null && !holder.content().equals(content)) {
            throw Code.NOT_PERMITTED.because("Overwrite new schema with id " + id + " is not permitted.");
        }
        return holder == null ? fresh(state, id, chosen) : like(holder, chosen);
    }

    private Version like(Version twin, int version) {
        return new Version(
                new VersionKey(candidate.subject(), version), twin.id(), twin.guid(), twin.content(), false, 0);
    }

    /** The hash is the GUID, unless another schema has it: one of another type, or with references in another context. */
    private Version fresh(RegistryState state, int newId, int version) {
        VersionKey key = new VersionKey(candidate.subject(), version);
        Version usual = new Version(key, newId, content.hash(), content, false, 0);
        if (state.withGuid(usual.guid())
                .allMatch(other ->
                        other.content().equals(content) && other.targets().equals(usual.targets()))) {
            return usual;
        }
        UUID guid = UUID.nameUUIDFromBytes((usual.guid() + key.subject().context() + ":" + newId).getBytes(UTF_8));
        return new Version(key, newId, guid, content, false, 0);
    }

    private int nextNumber(RegistryState state) {
        NavigableMap<Integer, Version> versions = state.versions(candidate.subject());
        return after(versions.isEmpty() ? 0 : versions.lastKey(), "version");
    }

    private static int after(int highest, String what) {
        if (highest == Integer.MAX_VALUE) {
            throw Code.NOT_PERMITTED.because("The highest possible " + what + " is taken. Use another context.");
        }
        return highest + 1;
    }
}
