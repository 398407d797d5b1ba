package io.flotilla.itests.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flotilla.itests.differential.client.Exchange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Compares two answers field by field. Elements of lists are matched by their keys, since Kafka's order is mostly that of a hash table;
 * those without a key, by position. Where error codes differ, the fields beside them are not compared.
 */
final class Comparison {
    private static final List<String> KEYS = List.of(
            "name",
            "topic",
            "topicName",
            "topicId",
            "partition",
            "partitionIndex",
            "partitionId",
            "index",
            "resourceType",
            "resourceName",
            "patternType",
            "principal",
            "host",
            "operation",
            "permissionType",
            "entity",
            "entityType",
            "key",
            "user",
            "mechanism",
            "apiKey",
            "feature",
            "groupId",
            "memberId",
            "transactionalId",
            "producerId",
            "subtopologyId",
            "baseOffset",
            "offset",
            "firstOffset");

    private final Exchange exchange;
    private final List<Difference> differences = new ArrayList<>();

    private Comparison(Exchange exchange) {
        this.exchange = exchange;
    }

    static List<Difference> of(Exchange kafka, Exchange flotilla) {
        Comparison comparison = new Comparison(kafka);
        if (kafka.api() != flotilla.api()) {
            comparison.add("response", kafka.response(), flotilla.response(), "NONE");
        } else {
            comparison.compare("", kafka.response(), flotilla.response(), "NONE");
        }
        return comparison.differences;
    }

    private void compare(String path, JsonNode kafka, JsonNode flotilla, String error) {
        if (kafka.equals(flotilla)) {
            return;
        }
        if (kafka.isObject() && flotilla.isObject()) {
            compareObjects(path.isEmpty() ? "" : path + ".", kafka, flotilla, error);
        } else if (kafka.isArray() && flotilla.isArray()) {
            Map<String, JsonNode> theirs = byKey(kafka);
            Map<String, JsonNode> ours = byKey(flotilla);
            Set<String> keys = new LinkedHashSet<>(theirs.keySet());
            keys.addAll(ours.keySet());
            JsonNode absent = MissingNode.getInstance();
            for (String key : keys) {
                compare(
                        path + "[" + key + "]",
                        theirs.getOrDefault(key, absent),
                        ours.getOrDefault(key, absent),
                        error);
            }
        } else if (path.isEmpty()) {
            differences.add(new Difference(exchange, "response", outcome(kafka), outcome(flotilla), error));
        } else {
            add(path, kafka, flotilla, error);
        }
    }

    private void compareObjects(String path, JsonNode kafka, JsonNode flotilla, String outerError) {
        Set<String> fields = new LinkedHashSet<>();
        kafka.fieldNames().forEachRemaining(fields::add);
        flotilla.fieldNames().forEachRemaining(fields::add);
        String error = outerError;
        for (String field : fields) {
            if (field.endsWith("rrorCode")) {
                if (!kafka.path(field).equals(flotilla.path(field))) {
                    differences.add(new Difference(
                            exchange,
                            path + field,
                            kafka.path(field).asText(),
                            flotilla.path(field).asText(),
                            error));
                    return;
                }
                error = kafka.path(field).asText().equals("NONE")
                        ? error
                        : kafka.path(field).asText();
            }
        }
        for (String field : fields) {
            compare(path + field, kafka.path(field), flotilla.path(field), error);
        }
    }

    private void add(String path, JsonNode kafka, JsonNode flotilla, String error) {
        differences.add(new Difference(exchange, path, show(kafka), show(flotilla), error));
    }

    private static String show(JsonNode value) {
        return value.isMissingNode() ? "absent" : value.toString();
    }

    /** What became of the connection, or the response's first error. */
    private static String outcome(JsonNode response) {
        if (response.isTextual()) {
            return response.textValue();
        }
        return response.findValuesAsText("errorCode").stream()
                .filter(code -> !code.equals("NONE"))
                .findFirst()
                .orElse("NONE");
    }

    private static Map<String, JsonNode> byKey(JsonNode array) {
        List<JsonNode> elements = new ArrayList<>();
        array.forEach(elements::add);
        // Elements with the same key are paired in an order that does not depend on the broker's.
        elements.sort(Comparator.comparing(element -> key(element).isEmpty()
                ? ""
                : element.findValuesAsText("errorCode").toString()));
        Map<String, JsonNode> keyed = new LinkedHashMap<>();
        for (JsonNode element : elements) {
            String key = key(element);
            String unique = key;
            for (int repeat = 2; keyed.containsKey(unique); repeat++) {
                unique = key + "#" + repeat;
            }
            keyed.put(unique, element);
        }
        return keyed;
    }

    private static String key(JsonNode element) {
        if (element.isValueNode()) {
            return element.asText().replaceAll("[\\[\\]]", "");
        }
        StringJoiner key = new StringJoiner(" ");
        for (String field : KEYS) {
            JsonNode value = element.path(field);
            // A topic's name identifies it well enough, and a wrong id should show as such.
            if (field.equals("topicId") && key.length() > 0) {
                continue;
            }
            if (value.isArray()) {
                value.findValuesAsText("entityName").stream().sorted().forEach(key::add);
            } else if (value.isValueNode() && !value.isNull()) {
                key.add(value.asText());
            }
        }
        return key.toString().replaceAll("[\\[\\]]", "");
    }
}
