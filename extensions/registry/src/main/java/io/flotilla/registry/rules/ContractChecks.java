package io.flotilla.registry.rules;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.Schema;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The checks that the settings {@code validateFields} and {@code validateRules} turn on. */
final class ContractChecks {
    private static final String RESERVED = "confluent:reserved";
    private static final List<String> KINDS = List.of("TRANSFORM", "CONDITION");
    private static final List<String> MIGRATION_MODES = List.of("UPGRADE", "DOWNGRADE", "UPDOWN");
    private static final List<String> DATA_MODES = List.of("WRITE", "READ", "WRITEREAD");

    private ContractChecks() {}

    /** Returns a message for each field whose name the metadata reserves. */
    static List<String> reservedFieldsInUse(Schema schema, Content content) {
        Set<String> fields = new HashSet<>(schema.fieldNames());
        return Arrays.stream(Objects.toString(content.property(RESERVED), "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty() && fields.contains(name))
                .distinct()
                .map(name -> new Incompatibility(
                                "FIELD_CONFLICTS_WITH_RESERVED_FIELD",
                                name,
                                "The new schema has the field " + name + ", which its metadata lists in " + RESERVED)
                        .message())
                .toList();
    }

    /** Refuses rules that no client could run. It does not read their expressions. */
    static void requireValidRules(Content content) {
        JsonNode ruleSet = Json.parse(Objects.toString(content.ruleSet(), "{}"));
        for (String phase : List.of("migrationRules", "domainRules", "encodingRules")) {
            List<String> modes = phase.equals("migrationRules") ? MIGRATION_MODES : DATA_MODES;
            Set<String> names = new HashSet<>();
            for (JsonNode rule : ruleSet.path(phase)) {
                String name = rule.path("name").asText();
                String what = "Invalid rule '" + name + "' in " + phase + ": it needs ";
                require(!name.isEmpty() && names.add(name), what + "a name of its own");
                require(!rule.path("type").asText().isEmpty(), what + "a type");
                require(isUnsetOrAmong(rule.path("kind"), KINDS), what + "one of the kinds " + KINDS);
                require(isUnsetOrAmong(rule.path("mode"), modes), what + "one of the modes " + modes);
            }
        }
    }

    private static boolean isUnsetOrAmong(JsonNode value, List<String> allowed) {
        return value.isMissingNode() || allowed.contains(value.asText());
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw Code.INVALID_SCHEMA.because(message);
        }
    }
}
