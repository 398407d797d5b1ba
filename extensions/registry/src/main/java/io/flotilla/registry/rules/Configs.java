package io.flotilla.registry.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.Subject;
import io.flotilla.schemas.model.Compatibility;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Changes the settings of subjects and contexts. */
public final class Configs {
    private static final int MAX_CHARS = 16 << 10;

    /** The fields beside the compatibility level, with the check of each one's type. */
    private static final Map<String, Predicate<JsonNode>> FIELDS = new TreeMap<>(Map.ofEntries(
            Map.entry("validateNewSchemas", JsonNode::isBoolean),
            Map.entry("alias", JsonNode::isTextual),
            Map.entry("normalize", JsonNode::isBoolean),
            Map.entry("validateFields", JsonNode::isBoolean),
            Map.entry("validateRules", JsonNode::isBoolean),
            Map.entry("compatibilityPolicy", JsonNode::isTextual),
            Map.entry("compatibilityGroup", JsonNode::isTextual),
            Map.entry("defaultMetadata", JsonNode::isObject),
            Map.entry("overrideMetadata", JsonNode::isObject),
            Map.entry("defaultRuleSet", JsonNode::isObject),
            Map.entry("overrideRuleSet", JsonNode::isObject)));

    private Configs() {}

    /** Sets the {@linkplain #checked checked} fields of a request, keeps the others, and returns the former. */
    public static ObjectNode update(Edit edit, Subject subject, ObjectNode changes, Capacity capacity) {
        Modes.requireWritable(edit.state(), subject);
        if (subject.isContext() && !changes.path("alias").asText().isEmpty()) {
            throw Code.UNPROCESSABLE.because("Only a subject can be an alias; set it with PUT /config/SUBJECT");
        }
        ObjectNode old = edit.state().ownConfig(subject);
        ObjectNode config = old == null ? Json.object() : old.deepCopy();
        config.setAll(changes);
        if (changes.has("compatibility")) {
            config.set("compatibilityLevel", config.remove("compatibility"));
        }
        if (!config.equals(old)) {
            capacity.require(
                    edit.state(),
                    new Key(Key.Type.CONFIG, subject),
                    HeapSize.ofCharacters(config.toString())
                            - (old == null ? 0 : HeapSize.ofCharacters(old.toString())));
            edit.putConfig(subject, config);
        }
        return changes;
    }

    /** Removes all settings, so that the inherited ones hold. Returns those that held before. */
    public static ObjectNode delete(Edit edit, Subject subject) {
        if (edit.state().ownConfig(subject) == null && !subject.equals(Subject.GLOBAL)) {
            throw Lookups.subjectNotFound(subject);
        }
        Modes.requireWritable(edit.state(), subject);
        edit.remove(new Key(Key.Type.CONFIG, subject));
        ObjectNode old = edit.state().config(subject);
        // Clients disagree on the field's name in this response.
        return old.set("compatibility", old.get("compatibilityLevel"));
    }

    private static void requireShort(JsonNode value) {
        if (value.toString().length() > MAX_CHARS) {
            throw Code.UNPROCESSABLE.because(
                    "A field of a configuration may have at most " + MAX_CHARS + " characters");
        }
    }

    /** Returns the known fields of a request, or throws if one is invalid. */
    public static ObjectNode checked(JsonNode request) {
        ObjectNode changes = Json.object();
        FIELDS.forEach((name, isValid) -> {
            if (request.hasNonNull(name)) {
                if (!isValid.test(request.get(name))) {
                    throw Code.UNPROCESSABLE.because("The field " + name + " has a value of the wrong type");
                }
                requireShort(request.get(name));
                changes.set(name, request.get(name));
            }
        });
        if (!changes.path("compatibilityPolicy").asText().matches("(?i)|STRICT|LENIENT")) {
            throw Code.INVALID_COMPATIBILITY.because(
                    "Invalid compatibility policy. Valid values are strict and lenient");
        }
        if (changes.isEmpty() && !request.isEmpty() && !request.has("compatibility")) {
            throw Code.INVALID_COMPATIBILITY.because("The request has no known setting. Valid ones are compatibility, "
                    + String.join(", ", FIELDS.keySet()));
        }
        if (request.hasNonNull("compatibility") || changes.isEmpty()) {
            Compatibility level = Compatibility.named(
                            request.path("compatibility").asText())
                    .orElseThrow(
                            () -> Code.INVALID_COMPATIBILITY.because(
                                    "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive"));
            changes.put("compatibility", level.name());
        }
        return changes;
    }
}
