package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.schemas.text.JsonText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Sorts the custom properties and the aliases of a printed schema. Fields, symbols and branches keep their order, which the encoding uses. */
final class AvroNormalizer {
    private static final List<String> FIELD_KEYS = List.of("name", "type", "doc", "default", "order", "aliases");

    private AvroNormalizer() {}

    static JsonNode normalize(JsonNode type) {
        if (type.isArray()) {
            ArrayNode branches = JsonNodeFactory.instance.arrayNode();
            type.forEach(branch -> branches.add(normalize(branch)));
            return branches;
        }
        if (!type.isObject()) {
            return type;
        }
        return ordered(
                type,
                switch (type.path("type").asText()) {
                    case "record", "error" -> List.of("type", "name", "namespace", "doc", "fields", "aliases");
                    case "enum" -> List.of("type", "name", "namespace", "doc", "symbols", "default", "aliases");
                    case "fixed" -> List.of("type", "name", "namespace", "doc", "size", "aliases");
                    case "array" -> List.of("type", "items");
                    case "map" -> List.of("type", "values");
                    default -> List.of("type");
                });
    }

    private static ObjectNode ordered(JsonNode object, List<String> standardKeys) {
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        for (String key : standardKeys) {
            JsonNode value = object.get(key);
            if (value == null) {
                continue;
            }
            switch (key) {
                case "type", "items", "values" -> result.set(key, normalize(value));
                case "fields" ->
                    result.putArray(key)
                            .addAll(value.valueStream()
                                    .map(field -> ordered(field, FIELD_KEYS))
                                    .toList());
                case "aliases" ->
                    result.putArray(key)
                            .addAll(value.valueStream()
                                    .sorted(Comparator.comparing(JsonNode::asText))
                                    .toList());
                default -> result.set(key, JsonText.sorted(value));
            }
        }
        object.propertyStream()
                .filter(member -> !standardKeys.contains(member.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .forEach(member -> result.set(member.getKey(), JsonText.sorted(member.getValue())));
        return result;
    }
}
