package io.flotilla.itests.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flotilla.itests.differential.client.Exchange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.protocol.ApiKeys;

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

    private static final List<String> PARTITION_LISTS = List.of("partitions", "partitionResponses", "partitionResult");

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
        if (exchange.api() == ApiKeys.FETCH && kafka.has("records") && flotilla.has("records")) {
            compareFetched(path + ".", kafka, flotilla, error);
        } else if (kafka.isObject() && flotilla.isObject()) {
            compareObjects(path.isEmpty() ? "" : path + ".", kafka, flotilla, error);
        } else if (kafka.isArray() && flotilla.isArray()) {
            // A listed difference can make two answers for one share group equal on only one broker.
            boolean asIs = path.contains(".records")
                    || (exchange.api() == ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS && path.equals("groups"));
            Map<String, JsonNode> theirs = byKey(asIs ? kafka : regrouped(kafka));
            Map<String, JsonNode> ours = byKey(asIs ? flotilla : regrouped(flotilla));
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

    private void compareFetched(String path, JsonNode kafka, JsonNode flotilla, String error) {
        long theirs = FetchedRange.lastOffset(kafka);
        long ours = FetchedRange.lastOffset(flotilla);
        long both = Math.min(theirs, ours);
        if (both < 0 && theirs != ours) {
            compareObjects(path, kafka, flotilla, error);
            return;
        }
        if (theirs != ours) {
            differences.add(
                    new Difference(exchange, path + "lastOffset", String.valueOf(theirs), String.valueOf(ours), error));
        }
        compareObjects(
                path,
                FetchedRange.upTo(FetchedRange.withoutDeleted(kafka), both),
                FetchedRange.upTo(flotilla, both),
                error);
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

    /** Joins the elements that only group one topic's partitions, and drops empty groups and exact repeats. No client can tell. */
    private static JsonNode regrouped(JsonNode array) {
        ArrayNode result = JsonNodeFactory.instance.arrayNode();
        Map<String, ArrayNode> groups = new HashMap<>();
        Set<JsonNode> seen = new HashSet<>();
        for (JsonNode element : array) {
            String list =
                    PARTITION_LISTS.stream().filter(element::has).findFirst().orElse(null);
            String key = key(element);
            if (list == null || element.size() != 2 || !element.get(list).isArray()) {
                boolean byPosition = key.isEmpty() && !element.has("name");
                if (byPosition || element.isValueNode() || seen.add(element)) {
                    result.add(element);
                }
            } else if (groups.containsKey(key)) {
                groups.get(key).addAll((ArrayNode) element.get(list));
            } else if (!element.get(list).isEmpty()) {
                JsonNode group = element.deepCopy();
                groups.put(key, (ArrayNode) group.get(list));
                result.add(group);
            }
        }
        return result;
    }

    private static Map<String, JsonNode> byKey(JsonNode array) {
        List<JsonNode> elements = new ArrayList<>();
        array.forEach(elements::add);
        // Elements with the same key are paired in an order that does not depend on the broker's.
        elements.sort(Comparator.comparing(element -> key(element).isEmpty()
                ? ""
                : element.findValuesAsText("errorCode").stream()
                        .filter(code -> !code.equals("NONE"))
                        .collect(Collectors.toCollection(TreeSet::new))
                        .toString()));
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
            // Where a name or index identifies the element, a wrong id or offset should show as such.
            if ((field.equals("topicId") || field.equals("baseOffset") || field.equals("offset"))
                    && key.length() > 0
                    && !element.has("lastOffset")) {
                continue;
            }
            if (value.isArray()) {
                StreamSupport.stream(value.spliterator(), false)
                        .map(JsonNode::toString)
                        .sorted()
                        .forEach(key::add);
            } else if (value.isValueNode() && !value.isNull()) {
                key.add(value.asText());
            }
        }
        return key.toString().replaceAll("[\\[\\]]", "");
    }
}
