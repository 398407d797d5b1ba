package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reduces a schema to what can affect a validation. Only that must fit the meta-schema: other registries accept flaws in the rest. */
final class EffectiveSchema {
    private static final Set<String> TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");

    private EffectiveSchema() {}

    static JsonNode of(SchemaGraph graph) {
        return reduce(graph.root.json, graph);
    }

    private static JsonNode reduce(JsonNode schema, SchemaGraph graph) {
        if (!schema.isObject()) {
            return schema;
        }
        Node node = graph.node(schema);
        ObjectNode reduced = JsonNodeFactory.instance.objectNode();
        schema.forEachEntry((keyword, value) -> {
            if (keyword.equals("definitions") || keyword.equals("$defs")) {
                value.propertyStream()
                        .filter(member -> member.getValue().isObject())
                        .forEach(member -> reduced.withObjectProperty(keyword)
                                .set(member.getKey(), reduce(member.getValue(), graph)));
            } else if (graph.reaches(node)
                    && node.has(keyword)
                    && applies(keyword, schema)
                    && !isHarmless(keyword, value, node)) {
                reduced.set(keyword, argument(keyword, value, graph));
            }
        });
        return reduced;
    }

    private static JsonNode argument(String keyword, JsonNode value, SchemaGraph graph) {
        if (SchemaGraph.SCHEMA_MAPS.contains(keyword) && value.isObject()) {
            ObjectNode members = JsonNodeFactory.instance.objectNode();
            value.forEachEntry((name, member) -> {
                if (!keyword.equals("dependencies") || !isNames(member)) {
                    members.set(name, reduce(member, graph));
                }
            });
            return members;
        }
        if (SchemaGraph.SCHEMAS.contains(keyword)) {
            return value.isArray() ? array(value.valueStream().map(item -> reduce(item, graph))) : reduce(value, graph);
        }
        return keyword.equals("type") && isNames(value)
                ? array(value.valueStream().distinct())
                : value;
    }

    /** Whether the meaning is clear, even if a list is empty or has duplicates, or draft 4's flag has no bound to go with. */
    private static boolean isHarmless(String keyword, JsonNode value, Node node) {
        return switch (keyword) {
            case "required" -> isNames(value);
            case "dependentRequired" -> value.isObject() && value.valueStream().allMatch(EffectiveSchema::isNames);
            case "enum" -> value.isArray();
            case "allOf" -> value.isArray() && value.isEmpty();
            case "items" -> node.draft != Draft.V2020 && value.isArray() && value.isEmpty();
            case "exclusiveMinimum", "exclusiveMaximum" -> node.draft == Draft.V4 && value.isBoolean();
            default -> false;
        };
    }

    /** Whether the schema's type admits any value that the keyword concerns. */
    static boolean applies(String keyword, JsonNode schema) {
        List<String> concerned = switch (keyword) {
            case "required", "properties", "additionalProperties", "minProperties", "maxProperties" ->
                List.of("object");
            case "items", "additionalItems", "minItems", "maxItems", "uniqueItems" -> List.of("array");
            case "minLength", "maxLength" -> List.of("string");
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf" ->
                List.of("number", "integer");
            default -> List.of();
        };
        JsonNode type = schema.path("type");
        return concerned.isEmpty()
                || (type.isArray() ? type.valueStream() : Stream.of(type))
                        .map(JsonNode::asText)
                        .anyMatch(name -> concerned.contains(name) || !TYPES.contains(name));
    }

    private static boolean isNames(JsonNode value) {
        return value.isArray() && value.valueStream().allMatch(JsonNode::isTextual);
    }

    private static JsonNode array(Stream<JsonNode> items) {
        return JsonNodeFactory.instance.arrayNode().addAll(items.toList());
    }
}
