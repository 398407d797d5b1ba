package io.flotilla.schemas.client;

import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies one registry into another, with the same ids and versions. It only reads from the source, and skips what the target has, so
 * a second run completes an interrupted one. Failures are {@link RegistryException}s. For one thread and one run.
 */
public final class SchemaImport {
    private static final String IMPORT = "IMPORT";
    private static final String READ_ONLY = "READONLY";
    private static final int MAX_DEPTH = 500;

    private final RegistryClient source;
    private final RegistryClient target;
    private final Progress progress;

    /** The versions that the target still lacks. */
    private final SortedMap<String, SortedSet<Integer>> missing = new TreeMap<>();

    /** The versions that are soft-deleted in the source, and not yet in the target. */
    private final List<Version> toDelete = new ArrayList<>();

    private final SortedSet<String> contexts = new TreeSet<>();
    private final List<Skipped> skipped = new ArrayList<>();
    private int present;
    private int toCopy;
    private int copied;

    private record Version(String subject, int number) {}

    /** Hears of each step. An exception that it throws ends the import in good order. */
    @FunctionalInterface
    public interface Progress {
        void step(String doing, int done, int total);
    }

    /**
     * What an import has to do.
     *
     * @param toCopy versions that the target lacks
     * @param present versions that it has already
     * @param toDelete versions to soft-delete there
     */
    public record Plan(int subjects, int toCopy, int present, int toDelete) {}

    /** A version that the target cannot take. No new schema gets its id there. */
    public record Skipped(String subject, int version, int id, String reason) {}

    public SchemaImport(RegistryClient source, RegistryClient target, Progress progress) {
        this.source = source;
        this.target = target;
        this.progress = progress;
    }

    /** Compares the registries, and changes nothing. Fails if they disagree about a version. */
    public Plan plan() {
        contexts.addAll(source.contexts());
        SortedSet<String> subjects = source.subjects(true);
        Set<String> existing = target.subjects(true);
        for (String subject : subjects) {
            progress.step("Comparing subjects", missing.size(), subjects.size());
            contexts.add(Subjects.context(subject));
            compare(subject, existing.contains(subject));
        }
        return summary();
    }

    /** The plan without the versions that were {@link #skipped}. */
    public Plan summary() {
        return new Plan(missing.size(), toCopy - skipped.size(), present, toDelete.size());
    }

    public List<Skipped> skipped() {
        return List.copyOf(skipped);
    }

    /**
     * Returns the subjects and contexts that are read-only in the source but not in the target; an empty name is the whole registry.
     * Copying such a mode would block the next run, and operators often set it only for the move.
     */
    public List<String> readOnlyAtSource() {
        return scopes().stream()
                .filter(scope -> source.ownMode(scope).orElse("").startsWith(READ_ONLY)
                        && !target.mode(scope).startsWith(READ_ONLY))
                .toList();
    }

    private List<String> scopes() {
        return Stream.concat(contexts.stream().map(context -> Subjects.in(context, "")), missing.keySet().stream())
                .toList();
    }

    private void compare(String subject, boolean exists) {
        Set<Integer> live = versions(source, subject, false);
        Set<Integer> there = exists ? versions(target, subject, true) : Set.of();
        Set<Integer> liveThere = exists ? versions(target, subject, false) : Set.of();
        SortedSet<Integer> lacking = new TreeSet<>();
        for (int version : versions(source, subject, true)) {
            if (there.contains(version)) {
                requireSame(subject, version);
                present++;
            } else {
                lacking.add(version);
            }
            if (!live.contains(version) && (lacking.contains(version) || liveThere.contains(version))) {
                toDelete.add(new Version(subject, version));
            }
        }
        missing.put(subject, lacking);
        toCopy += lacking.size();
    }

    private static Set<Integer> versions(RegistryClient registry, String subject, boolean withDeleted) {
        return RegistryClient.find(() -> registry.versions(subject, withDeleted))
                .orElseGet(TreeSet::new);
    }

    private void requireSame(String subject, int version) {
        SchemaVersion theirs = source.version(subject, version);
        SchemaVersion ours = target.version(subject, version);
        if (theirs.id() != ours.id() || !isSameSchema(theirs, ours)) {
            throw new RegistryException(
                    409,
                    "version %d of %s is schema %d in the source, but another schema (id %d) in the target; nothing was changed"
                            .formatted(version, subject, theirs.id(), ours.id()));
        }
    }

    /** Registries may print one schema differently. */
    private boolean isSameSchema(SchemaVersion theirs, SchemaVersion ours) {
        try {
            return theirs.schema().text().equals(ours.schema().text())
                    || SchemaResolver.parse(source, theirs, SchemaLimits.DEFAULT)
                            .normalizedText()
                            .equals(SchemaResolver.parse(target, ours, SchemaLimits.DEFAULT)
                                    .normalizedText());
        } catch (InvalidSchemaException e) {
            return false;
        }
    }

    /**
     * Carries out the {@link #plan}. The target is in mode IMPORT meanwhile, so that no client takes an id. Afterwards, also after a
     * failure, it has its earlier mode; if that was IMPORT, as a killed run leaves it, it is open for writes.
     *
     * @param stayInImport leaves the mode at IMPORT instead
     */
    public void run(boolean stayInImport) {
        Map<String, Optional<String>> earlier = new LinkedHashMap<>();
        contexts.forEach(context -> earlier.put(Subjects.in(context, ""), Optional.empty()));
        earlier.replaceAll((scope, none) -> target.ownMode(scope).filter(mode -> !mode.equals(IMPORT)));
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            earlier.forEach((scope, mode) -> {
                target.setMode(scope, IMPORT, true);
                if (!stayInImport) {
                    undo.push(() -> target.setMode(scope, mode.orElse(scope.isEmpty() ? "READWRITE" : null), false));
                }
            });
            missing.keySet().forEach(subject -> copyUpTo(subject, Integer.MAX_VALUE, 0));
            softDelete();
            copyConfigs();
        } catch (RuntimeException failure) {
            try {
                undo.forEach(Runnable::run);
            } catch (RegistryException e) {
                throw new RegistryException(
                        e.status(), failure.getMessage() + "\nthe target is still in mode IMPORT: " + e.text());
            }
            throw failure;
        }
        undo.forEach(Runnable::run);
    }

    /** Copies a subject's versions in order, each after the versions that it refers to. */
    private void copyUpTo(String subject, int last, int depth) {
        if (depth > MAX_DEPTH) {
            throw new RegistryException(422, "the references of " + subject + " are more than " + MAX_DEPTH + " deep");
        }
        SortedSet<Integer> versions = missing.getOrDefault(subject, Collections.emptySortedSet());
        while (!versions.isEmpty() && versions.first() <= last) {
            int number = versions.first();
            versions.remove(number);
            SchemaVersion next = null;
            try {
                next = source.version(subject, number);
                for (SchemaText.Reference reference : next.schema().references()) {
                    int version =
                            reference.version() == RegistryClient.LATEST ? Integer.MAX_VALUE : reference.version();
                    copyUpTo(Subjects.in(Subjects.context(subject), reference.subject()), version, depth + 1);
                }
                progress.step("Copying versions", copied++, toCopy);
                copy(subject, next);
            } catch (RegistryException e) {
                if (!e.concernsOneSchema()) {
                    throw e;
                }
                skip(new Skipped(subject, number, source.idOf(subject, number), e.text()), next);
            }
        }
    }

    /** Records still name the id, so the import goes on only if no other schema has it or can get it. */
    private void skip(Skipped version, @Nullable SchemaVersion theirs) {
        String context = Subjects.context(version.subject());
        try {
            Optional<SchemaVersion> holder =
                    RegistryClient.find(() -> target.byId(version.id(), Subjects.in(context, "")));
            if (holder.isPresent() && (theirs == null || !isSameSchema(theirs, holder.get()))) {
                throw new RegistryException(409, "it names another schema in the target");
            }
            target.reserveIds(context, version.id());
        } catch (RegistryException e) {
            throw new RegistryException(
                    e.status(),
                    "cannot import version %d of %s: %s\ncannot reserve its id %d: %s"
                            .formatted(
                                    version.version(),
                                    version.subject(),
                                    version.reason(),
                                    version.id(),
                                    e.isNotFound() ? "the target is not Flotilla, or needs an upgrade" : e.text()));
        }
        skipped.add(version);
        toDelete.remove(new Version(version.subject(), version.version()));
    }

    private void copy(String subject, SchemaVersion version) {
        String what = "version %d of %s (id %d)".formatted(version.version(), subject, version.id());
        int id;
        try {
            id = target.registerAs(subject, version);
        } catch (RegistryException e) {
            throw e.concernsOneSchema()
                    ? e
                    : new RegistryException(e.status(), "cannot import " + what + ": " + e.text());
        }
        if (id != version.id()) {
            throw new RegistryException(409, "the target gave " + what + " the id " + id);
        }
    }

    /** A registry keeps a version until those that refer to it are deleted, so this repeats while it makes progress. */
    private void softDelete() {
        List<Version> left = new ArrayList<>(toDelete);
        int total = left.size();
        while (!left.isEmpty()) {
            int before = left.size();
            RegistryException refusal = null;
            for (Iterator<Version> versions = left.iterator(); versions.hasNext(); ) {
                Version version = versions.next();
                progress.step("Soft-deleting versions", total - left.size(), total);
                try {
                    target.delete(version.subject(), version.number(), false);
                    versions.remove();
                } catch (RegistryException e) {
                    refusal = new RegistryException(
                            e.status(),
                            "cannot soft-delete version %d of %s: %s"
                                    .formatted(version.number(), version.subject(), e.text()));
                    if (e.status() != 422) {
                        throw refusal;
                    }
                }
            }
            if (refusal != null && left.size() == before) {
                throw refusal;
            }
        }
    }

    /** Last, because deleting a subject's last version deletes its settings. */
    private void copyConfigs() {
        List<String> scopes = scopes();
        for (int i = 0; i < scopes.size(); i++) {
            String scope = scopes.get(i);
            progress.step("Copying settings", i, scopes.size());
            try {
                source.ownConfig(scope).ifPresent(config -> target.setConfig(scope, config));
            } catch (RegistryException e) {
                // A subject with an invalid name is among the skipped ones already.
                if (!e.concernsOneSchema()
                        || skipped.stream()
                                .noneMatch(version -> version.subject().equals(scope))) {
                    throw new RegistryException(e.status(), "cannot copy the settings of '" + scope + "': " + e.text());
                }
            }
        }
    }
}
