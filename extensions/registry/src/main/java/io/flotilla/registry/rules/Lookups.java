package io.flotilla.registry.rules;

import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import java.util.List;

/** Finds versions, with the API's errors for what is missing. */
public final class Lookups {
    /** The number that stands for a subject's latest version. */
    public static final int LATEST = -1;

    private Lookups() {}

    /** Returns a subject's versions, of which there is at least one. */
    public static List<Version> versions(RegistryState state, Subject subject, boolean withDeleted) {
        List<Version> versions = state.versions(subject, withDeleted);
        if (versions.isEmpty()) {
            throw subjectNotFound(subject);
        }
        return versions;
    }

    public static Version version(RegistryState state, Subject subject, int number, boolean withDeleted) {
        Version latest = state.latest(subject, withDeleted);
        if (latest == null) {
            throw subjectNotFound(subject);
        }
        Version version = number == LATEST ? latest : state.version(new VersionKey(subject, number));
        if (version == null || (version.deleted() && !withDeleted)) {
            throw Code.VERSION_NOT_FOUND.because("Version " + number + " not found.");
        }
        return version;
    }

    public static RegistryException subjectNotFound(Subject subject) {
        return Code.SUBJECT_NOT_FOUND.because("Subject '" + subject + "' not found.");
    }
}
