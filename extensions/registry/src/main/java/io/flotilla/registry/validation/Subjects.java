package io.flotilla.registry.validation;

import io.flotilla.broker.config.properties.SubjectStrategy;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.model.SchemaId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the version that a record's schema id names in the subject that its topic requires. Thread-safe. */
final class Subjects {
    private static final int MAX_QUICK_NAMES = 100;

    /**
     * Which subject the keys or the values of a topic must use.
     *
     * @param part {@code key} or {@code value}
     */
    record Rule(String topic, String part, SubjectStrategy strategy) {
        /** Does not name the record type, which may belong to a subject that the producer has no right to read. */
        String describe() {
            return switch (strategy) {
                case TOPIC_NAME -> "subject '" + topic + "-" + part + "'";
                case RECORD_NAME -> "the full name of its record type";
                case TOPIC_RECORD_NAME -> "'" + topic + "-' and the full name of its record type";
            };
        }
    }

    private final ParsedSchemas parsed;

    Subjects(ParsedSchemas parsed) {
        this.parsed = parsed;
    }

    /**
     * Returns the version, perhaps a soft-deleted one; null if there is none.
     *
     * @param quick for an event loop: also returns null rather than parse a schema
     */
    @Nullable
    Version find(RegistryState state, Rule rule, SchemaId id, boolean quick) {
        if (rule.strategy() == SubjectStrategy.TOPIC_NAME) {
            return findUnder(state, rule.topic() + "-" + rule.part(), id);
        }
        Stream<Version> anywhere = id instanceof SchemaId.Id number
                ? state.withId(Subject.DEFAULT_CONTEXT, number.id())
                : state.withGuid(((SchemaId.Guid) id).guid());
        List<String> names = anywhere.findFirst()
                .map(version -> quick ? parsed.cachedTypeNames(version) : parsed.typeNames(state, version))
                .orElse(List.of());
        String prefix = rule.strategy() == SubjectStrategy.RECORD_NAME ? "" : rule.topic() + "-";
        for (String name : quick && names.size() > MAX_QUICK_NAMES ? names.subList(0, MAX_QUICK_NAMES) : names) {
            Version version = findUnder(state, prefix + name, id);
            if (version != null) {
                return version;
            }
        }
        return null;
    }

    private static @Nullable Version findUnder(RegistryState state, String name, SchemaId id) {
        Subject subject = new Subject(Subject.DEFAULT_CONTEXT, name);
        Version own = findIn(state, subject, id);
        return own != null ? own : findIn(state, state.resolveAlias(subject), id);
    }

    private static @Nullable Version findIn(RegistryState state, Subject subject, SchemaId id) {
        if (id instanceof SchemaId.Id number) {
            return state.withId(subject, number.id());
        }
        // Not by the GUID's index: thousands of subjects may share a schema.
        for (Version version : state.versions(subject).descendingMap().values()) {
            if (version.guid().equals(((SchemaId.Guid) id).guid())) {
                return version;
            }
        }
        return null;
    }
}
