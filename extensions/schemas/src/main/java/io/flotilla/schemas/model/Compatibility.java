package io.flotilla.schemas.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What a subject demands of a new version. Backward: it reads older data. Forward: older versions read its data. */
public enum Compatibility {
    NONE(false, false, false),
    BACKWARD(true, false, false),
    BACKWARD_TRANSITIVE(true, false, true),
    FORWARD(false, true, false),
    FORWARD_TRANSITIVE(false, true, true),
    FULL(true, true, false),
    FULL_TRANSITIVE(true, true, true);

    /** A registered version of a subject. */
    public record Version(int version, Schema schema) {}

    private final boolean backward;
    private final boolean forward;
    private final boolean transitive;

    Compatibility(boolean backward, boolean forward, boolean transitive) {
        this.backward = backward;
        this.forward = forward;
        this.transitive = transitive;
    }

    /** The level of this name, in upper or lower case. */
    public static Optional<Compatibility> named(String name) {
        return Arrays.stream(values())
                .filter(level -> level.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /** The versions that this level compares with, so that a caller need not parse the others. Both lists have the oldest first. */
    public <T> List<T> relevant(List<T> earlier) {
        if (this == NONE || earlier.isEmpty()) {
            return List.of();
        }
        return transitive ? earlier : earlier.subList(earlier.size() - 1, earlier.size());
    }

    /**
     * Returns the REST API's verbose messages about the newest version that conflicts with the candidate; empty if none does.
     *
     * @param earlier the oldest first
     */
    public List<String> check(Schema candidate, List<Version> earlier) {
        List<Version> versions = relevant(earlier);
        for (int i = versions.size() - 1; i >= 0; i--) {
            Version old = versions.get(i);
            List<String> messages = new ArrayList<>();
            for (Incompatibility problem : problems(candidate, old.schema())) {
                messages.add(problem.message());
            }
            if (!messages.isEmpty()) {
                messages.add("{oldSchemaVersion: " + old.version() + "}");
                messages.add("{oldSchema: '" + old.schema().text() + "'}");
                return messages;
            }
        }
        return List.of();
    }

    /** Why the candidate may not follow one old version at this level; empty if it may. */
    public List<Incompatibility> problems(Schema candidate, Schema old) {
        if (this != NONE && candidate.type() != old.type()) {
            return List.of(new Incompatibility(
                    "SCHEMA_TYPE_CHANGED",
                    "/",
                    "Incompatible because of different schema type: " + old.type() + " became " + candidate.type()));
        }
        List<Incompatibility> problems = new ArrayList<>();
        if (backward) {
            candidate.problemsReading(old).forEach(problem -> problems.add(withRoles(problem, "new", "old")));
        }
        if (forward) {
            old.problemsReading(candidate).forEach(problem -> problems.add(withRoles(problem, "old", "new")));
        }
        return problems;
    }

    private static Incompatibility withRoles(Incompatibility problem, String reader, String writer) {
        String description = problem.description()
                .replace("reader's schema", reader + " schema")
                .replace("writer's schema", writer + " schema");
        return new Incompatibility(problem.kind(), problem.path(), description, problem.detail());
    }
}
