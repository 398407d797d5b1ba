package io.flotilla.registry.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Works out the metadata and rule set of a new version. The registry stores them, and only clients run rules. */
final class Annotations {
    private static final String VERSION = "confluent:version";

    private Annotations() {}

    /** Takes the request's, or else the previous version's, over the configured defaults and under the configured overrides. */
    static Content merge(Content sent, @Nullable Content previous, long number, ObjectNode config) {
        String metadata = sent.metadata() == null && previous != null ? renumbered(previous, number) : sent.metadata();
        String ruleSet = sent.ruleSet() == null && previous != null ? previous.ruleSet() : sent.ruleSet();
        return new Content(
                sent.type(),
                sent.text(),
                sent.references(),
                merge(config.path("defaultMetadata"), metadata, config.path("overrideMetadata")),
                merge(config.path("defaultRuleSet"), ruleSet, config.path("overrideRuleSet")));
    }

    /** Clients find a version by this property, so an inherited one must not keep the previous number. */
    private static @Nullable String renumbered(Content previous, long number) {
        if (previous.metadata() == null || previous.property(VERSION) == null) {
            return previous.metadata();
        }
        JsonNode metadata = Json.parse(previous.metadata());
        metadata.withObjectProperty("properties").put(VERSION, Long.toString(number));
        return metadata.toString();
    }

    private static @Nullable String merge(JsonNode defaults, @Nullable String own, JsonNode overrides) {
        return Json.canonical(
                overlay(overlay(defaults, own == null ? MissingNode.getInstance() : Json.parse(own)), overrides));
    }

    /** Objects merge by field, and arrays by element; rules are the same element if they have the same name. */
    private static JsonNode overlay(JsonNode under, JsonNode over) {
        if (under.isObject() && over.isObject()) {
            ObjectNode merged = under.deepCopy();
            over.properties()
                    .forEach(
                            field -> merged.set(field.getKey(), overlay(under.path(field.getKey()), field.getValue())));
            return merged;
        }
        if (under.isArray() && over.isArray()) {
            Map<String, JsonNode> merged = new LinkedHashMap<>();
            for (JsonNode array : List.of(under, over)) {
                array.forEach(element -> merged.put(element.path("name").asText(element.toString()), element));
            }
            return Json.of(merged.values());
        }
        return over.isMissingNode() || over.isNull() ? under : over;
    }
}
