package io.flotilla.registry.rules;

import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import java.util.List;
import java.util.function.Predicate;

/** Deletes subjects, versions and contexts. A soft deletion hides a version; only then can a permanent one remove it. */
public final class Deletions {
    private Deletions() {}

    /** Deletes all versions of a subject, and its settings. Returns the numbers of those that it deleted. */
    public static List<Integer> subject(Edit edit, Subject subject, boolean permanent) {
        RegistryState state = edit.state();
        List<Version> all = Lookups.versions(state, subject, true);
        List<Version> live = state.versions(subject, false);
        Modes.requireWritable(state, subject);
        if (permanent && !live.isEmpty()) {
            throw Code.SUBJECT_NOT_SOFT_DELETED.because(
                    "Subject '" + subject + "' was not deleted first before being permanently deleted");
        }
        if (!permanent && live.isEmpty()) {
            throw Code.SUBJECT_SOFT_DELETED.because(
                    "Subject '" + subject + "' was soft deleted.Set permanent=true to delete permanently");
        }
        List<Version> deleted = permanent ? all : live;
        deleted.forEach(version -> requireUnreferenced(
                state, version, permanent, referrer -> !referrer.subject().equals(subject)));
        if (permanent) {
            removeAll(edit, subject, all);
        } else {
            edit.softDelete(subject);
            removeSettings(edit, subject);
        }
        return deleted.stream().map(Version::number).toList();
    }

    /** Deletes one version, or {@link Lookups#LATEST}. Returns its number. */
    public static int version(Edit edit, Subject subject, int number, boolean permanent) {
        RegistryState state = edit.state();
        // "latest" means a soft-deleted version only if the subject has no other.
        boolean withDeleted = number != Lookups.LATEST || (permanent && state.latest(subject, false) == null);
        Version version = Lookups.version(state, subject, number, withDeleted);
        Modes.requireWritable(state, subject);
        String name = "Subject '" + subject + "' Version " + version.number();
        if (permanent && !version.deleted()) {
            throw Code.VERSION_NOT_SOFT_DELETED.because(
                    name + " was not deleted first before being permanently deleted");
        }
        if (!permanent && version.deleted()) {
            throw Code.VERSION_SOFT_DELETED.because(
                    name + " was soft deleted.Set permanent=true to delete permanently");
        }
        requireUnreferenced(state, version, permanent, referrer -> true);
        if (!permanent) {
            edit.put(version.softDeleted());
        } else if (state.versions(subject).size() == 1) {
            removeAll(edit, subject, List.of(version));
        } else {
            edit.hardDelete(subject, List.of(version));
        }
        return version.number();
    }

    /** Removes an empty context from the list. Its ids stay used. */
    public static Subject context(Edit edit, Subject context) {
        Modes.requireWritable(edit.state(), context);
        if (edit.state().subjectsIn(context.context()).findAny().isPresent()) {
            throw Code.CONTEXT_NOT_EMPTY.because("The specified context '" + context.context()
                    + "' is not empty. Delete its subjects permanently first.");
        }
        edit.remove(new Key(Key.Type.CONTEXT, context));
        return context;
    }

    private static void removeAll(Edit edit, Subject subject, List<Version> versions) {
        edit.hardDelete(subject, versions);
        edit.remove(new Key(Key.Type.DELETE_SUBJECT, subject));
        removeSettings(edit, subject);
    }

    private static void removeSettings(Edit edit, Subject subject) {
        edit.remove(new Key(Key.Type.CONFIG, subject));
        edit.remove(new Key(Key.Type.MODE, subject));
    }

    /** The id of a soft-deleted referrer still resolves, so its references must exist, though they may be soft-deleted too. */
    private static void requireUnreferenced(
            RegistryState state, Version version, boolean permanent, Predicate<Version> stays) {
        if (state.referrers(version.key()).filter(stays).anyMatch(referrer -> permanent || !referrer.deleted())) {
            throw Code.REFERENCED.because("One or more references exist to the schema {magic=1,keytype=SCHEMA,subject="
                    + version.subject() + ",version=" + version.number() + "}.");
        }
    }
}
