package io.flotilla.registry.rules;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.objectstore.restore.SchemaMerge;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Merges the registry of a backup into this one, so that no id in a restored record ever names another schema. Immutable. */
public final class Restoration {
    /** With these, a step fits any batch that fits its largest schema. */
    private static final int STEP_BYTES = 256 << 10;

    private static final int RECORD_BYTES = 512;

    private final RegistryState saved;
    private final int idFloor;
    private final Capacity capacity;

    /** One change that the registry lacks, and about how many bytes it writes. */
    private record Addition(long bytes, Consumer<Edit> change) {}

    /** {@code minIdFloor} reserves more ids than the saved state suggests. */
    public Restoration(RegistryState saved, int minIdFloor, Capacity capacity) {
        this.saved = saved;
        this.idFloor = Math.max(minIdFloor, Edit.withMargin(saved.idFloor()));
        this.capacity = capacity;
    }

    /**
     * Says what the merge would do.
     *
     * @throws RegistryException if an id names two schemas
     */
    public SchemaMerge.Result preview(RegistryState state) {
        requireAgreement(state);
        List<String> warnings = new ArrayList<>();
        versions(state)
                .filter(version -> version.id() <= reserved(version.subject().context())
                        && holder(saved, version).isEmpty())
                .findFirst()
                .ifPresent(version -> warnings.add(
                        "The registry has ids that the backup lacks, such as %d for %s. If the old cluster gave them to other schemas, those records decode wrongly"
                                .formatted(version.id(), name(version))));
        if (saved.skippedRecords() > 0) {
            warnings.add(
                    "The saved schemas have " + saved.skippedRecords() + " records that this registry cannot read");
        }
        List<String> problems = versions(saved)
                .filter(version -> state.version(version.key()) != null
                        && holder(state, version).isEmpty())
                .map(version -> "Schema id %d stays unknown, because %s has another id here"
                        .formatted(version.id(), name(version)))
                .toList();
        return new SchemaMerge.Result(saved.versionCount(), (int) missing(state).count(), warnings, problems);
    }

    /** Makes the next changes, the reservation of ids first, and returns whether there were any. Throws as {@link #preview} does. */
    public boolean step(Edit edit) {
        requireAgreement(edit.state());
        long bytes = 0;
        for (Addition addition : additions(edit.state())) {
            if (bytes > 0 && bytes + addition.bytes() > STEP_BYTES) {
                break;
            }
            addition.change().accept(edit);
            bytes += addition.bytes();
        }
        return bytes > 0;
    }

    private List<Addition> additions(RegistryState state) {
        List<Addition> all = new ArrayList<>();
        if (state.isMirrored()) {
            return all;
        }
        if (state.idFloor() < idFloor) {
            all.add(new Addition(RECORD_BYTES, edit -> edit.reserveIds(idFloor)));
        }
        for (String context : saved.contextsWithIds()) {
            if (Math.max(idFloor, state.highestId(context)) < reserved(context)) {
                all.add(new Addition(RECORD_BYTES, edit -> edit.reserveIds(context, reserved(context))));
            }
        }
        missing(state)
                .forEach(version -> all.add(new Addition(
                        (long) RECORD_BYTES + version.content().size(), edit -> {
                            capacity.require(
                                    state,
                                    new Key(version.key()),
                                    version.content().size());
                            edit.put(version);
                        })));
        for (Subject subject : saved.configured()) {
            if (!state.configured().contains(subject)) {
                ObjectNode config = Objects.requireNonNull(saved.ownConfig(subject));
                all.add(new Addition(
                        (long) RECORD_BYTES + config.toString().length(), edit -> edit.putConfig(subject, config)));
            }
        }
        saved.ownModes().forEach((subject, mode) -> {
            if (state.ownMode(subject) == null) {
                all.add(new Addition(RECORD_BYTES, edit -> edit.putMode(subject, mode)));
            }
        });
        return all;
    }

    private void requireAgreement(RegistryState state) {
        versions(saved).forEach(version -> {
            holder(state, version)
                    .filter(other -> !other.content().equals(version.content()))
                    .ifPresent(other -> {
                        throw disagreement(
                                "Schema id %d is %s in the backup, but another schema here"
                                        .formatted(version.id(), name(version)),
                                other);
                    });
            for (VersionKey target : version.targets()) {
                Version theirs = saved.version(target);
                Version ours = state.version(target);
                if (theirs != null && ours != null && !ours.content().equals(theirs.content())) {
                    throw disagreement(
                            "Schema id %d of the backup refers to a version that is another schema here"
                                    .formatted(version.id()),
                            ours);
                }
            }
        });
        if (state.isMirrored() && missing(state).findAny().isPresent()) {
            throw Code.NOT_PERMITTED.because("The registry is a mirror, and lacks saved schemas. Promote it first");
        }
    }

    private static RegistryException disagreement(String what, Version ours) {
        return Code.NOT_PERMITTED.because(
                what + ": " + name(ours)
                        + ". Restored records would decode wrongly. Restore into a new cluster, or stop that subject's clients and delete it permanently");
    }

    private Stream<Version> missing(RegistryState state) {
        return versions(saved).filter(version -> state.version(version.key()) == null);
    }

    private int reserved(String context) {
        return Math.max(idFloor, Edit.withMargin(saved.highestId(context)));
    }

    private static Optional<Version> holder(RegistryState state, Version version) {
        return state.withId(version.subject().context(), version.id()).findFirst();
    }

    private static Stream<Version> versions(RegistryState state) {
        return state.subjects().stream().flatMap(subject -> state.versions(subject).values().stream());
    }

    private static String name(Version version) {
        return "version " + version.number() + " of " + version.subject();
    }
}
