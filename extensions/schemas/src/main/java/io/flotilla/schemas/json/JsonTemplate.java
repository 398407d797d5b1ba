package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.schemas.model.TemplateBudget;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes up a value of a JSON Schema. At each place it proposes a few values, and takes the first that the validator accepts. Where it
 * accepts none, an optional member is left out, and a required one keeps the first proposal for the user to correct.
 */
final class JsonTemplate {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MAX_STEPS = 2_000_000;
    private static final int MAX_LENGTH = 1_000;
    private static final Map<String, String> FORMATS = Map.of(
            "date-time", "1970-01-01T00:00:00Z",
            "date", "1970-01-01",
            "time", "00:00:00Z",
            "duration", "PT0S",
            "email", "name@example.com",
            "hostname", "example.com",
            "ipv4", "192.0.2.1",
            "ipv6", "2001:db8::1",
            "uri", "https://example.com/",
            "uuid", "00000000-0000-0000-0000-000000000000");

    private final SchemaGraph graph;
    private final TemplateBudget budget = new TemplateBudget();
    private final Budget steps = new Budget(MAX_STEPS);

    private JsonTemplate(SchemaGraph graph) {
        this.graph = graph;
    }

    /** Returns null if the schema is too intricate. */
    static @Nullable JsonNode of(SchemaGraph graph) {
        try {
            return new JsonTemplate(graph).value(List.of(graph.root), true, List.of());
        } catch (Budget.Exhausted e) {
            return null;
        }
    }

    /** Returns a value for all the nodes that is none of those taken. */
    private @Nullable JsonNode value(List<Node> nodes, boolean required, List<JsonNode> taken) {
        if (!budget.spend() || !(required || budget.allowsOptional())) {
            return null;
        }
        List<JsonNode> proposals = new ArrayList<>();
        JsonNode found = search(Written.of(nodes, steps), nodes, taken, proposals);
        return found == null && required && !proposals.isEmpty() ? proposals.get(0) : found;
    }

    /** Tries each branch of each anyOf and oneOf, and collects the proposals that fail. */
    private @Nullable JsonNode search(Written place, List<Node> nodes, List<JsonNode> taken, List<JsonNode> failed) {
        for (Node part : place.parts()) {
            for (String keyword : List.of("oneOf", "anyOf")) {
                Written.Choice choice = new Written.Choice(part, keyword);
                if (part.has(keyword) && !place.decided().contains(choice)) {
                    return budget.within(part, () -> branches(place, choice, part.list(keyword), nodes, taken, failed));
                }
            }
        }
        for (JsonNode proposal : proposals(place, taken.size())) {
            if (!taken.contains(proposal)
                    && nodes.stream()
                            .allMatch(node -> Validation.mistakes(graph, node, proposal, steps)
                                    .isEmpty())) {
                return proposal;
            }
            failed.add(proposal);
        }
        return null;
    }

    /** Null shows nothing of a type, so another branch is better. */
    private @Nullable JsonNode branches(
            Written place,
            Written.Choice choice,
            List<Node> branches,
            List<Node> nodes,
            List<JsonNode> taken,
            List<JsonNode> failed) {
        JsonNode found = null;
        for (Node branch : branches) {
            JsonNode value = search(place.choosing(choice, branch, steps), nodes, taken, failed);
            if (value != null && !(value.isNull() && budget.allowsOptional())) {
                return value;
            }
            found = value == null ? found : value;
        }
        return found;
    }

    /** The variant makes the items of an array differ. */
    private List<JsonNode> proposals(Written place, int variant) {
        List<JsonNode> all = new ArrayList<>();
        for (Node part : place.parts()) {
            Stream.of(
                            part.get("const"),
                            part.json.path("default"),
                            part.json.path("examples").path(0))
                    .filter(value -> !value.isMissingNode() && !value.isNull())
                    .forEach(all::add);
            part.get("enum").valueStream().limit(variant + 10L).forEach(all::add);
        }
        boolean untyped = place.having("type").isEmpty();
        if (place.kinds().contains(Written.Kind.OBJECT)
                && !(untyped && names(place, false).isEmpty())) {
            Object type = place.having("properties").stream().findFirst().orElse(Node.TRUE);
            all.add(budget.within(type, () -> object(place, false)));
            if (!place.having("maxProperties").isEmpty() || !place.decided().isEmpty() || hasConditions(place)) {
                all.add(budget.within(type, () -> object(place, true)));
            }
        }
        if (place.kinds().contains(Written.Kind.ARRAY)
                && !(untyped && place.having("items").isEmpty())) {
            all.add(budget.within(new Object(), () -> array(place)));
        }
        if (place.kinds().contains(Written.Kind.STRING)) {
            strings(place, variant).forEach(text -> all.add(NODES.textNode(text)));
        }
        if (place.isNumeric()) {
            numbers(place, variant).forEach(number -> all.add(NODES.numberNode(number)));
        }
        all.addAll(List.of(NODES.booleanNode(false), NODES.booleanNode(true), NODES.nullNode()));
        return all.stream()
                .filter(value -> value != null && place.kinds().contains(Written.kindOf(value)))
                .toList();
    }

    private static boolean hasConditions(Written place) {
        return Stream.of("if", "not", "dependencies", "dependentRequired", "dependentSchemas")
                .anyMatch(keyword -> !place.having(keyword).isEmpty());
    }

    private static Set<String> names(Written place, boolean onlyRequired) {
        Set<String> names = new LinkedHashSet<>();
        if (!onlyRequired) {
            place.parts().forEach(part -> names.addAll(part.named("properties").keySet()));
        }
        place.parts().forEach(part -> part.get("required").forEach(name -> names.add(name.asText())));
        return names;
    }

    private @Nullable JsonNode object(Written place, boolean onlyRequired) {
        ObjectNode object = NODES.objectNode();
        Set<String> required = names(place, true);
        Set<String> names = names(place, onlyRequired);
        if (names.isEmpty() && bound(place, "minProperties") > 0) {
            names.add("key");
        }
        for (String name : names) {
            List<Node> nodes = place.parts().stream()
                    .map(part -> part.named("properties").getOrDefault(name, part.child("additionalProperties")))
                    .toList();
            JsonNode member = value(nodes, required.contains(name), List.of());
            if (member != null) {
                object.set(name, member);
            } else if (required.contains(name)) {
                return null;
            }
        }
        return object;
    }

    private @Nullable JsonNode array(Written place) {
        List<JsonNode> items = new ArrayList<>();
        int required = bound(place, "minItems");
        for (int i = 0; i < Math.max(required, 1); i++) {
            String index = Integer.toString(i);
            List<Node> nodes = place.parts().stream()
                    .map(part -> part.named(part.has("prefixItems") ? "prefixItems" : "items")
                            .getOrDefault(index, part.child("items")))
                    .toList();
            JsonNode item = value(
                    Stream.concat(nodes.stream(), place.children("contains").stream())
                            .toList(),
                    i < required,
                    place.having("uniqueItems").isEmpty() ? List.of() : items);
            if (item != null) {
                items.add(item);
            } else if (i < required) {
                return null;
            }
        }

        return NODES.arrayNode().addAll(items);
    }

    private static List<String> strings(Written place, int variant) {
        List<String> strings = new ArrayList<>();
        int length = bound(place, "minLength");
        for (Node part : place.parts()) {
            String formatted = FORMATS.get(part.json.path("format").asText());
            if (formatted != null) {
                strings.add(formatted);
            }
        }
        strings.add(variant == 0 ? "x".repeat(length) : "x".repeat(Math.max(0, length - 1)) + variant);
        for (Node part : place.having("pattern")) {
            for (int repeats : List.of(1 + variant, length, length - 1)) {
                strings.add(PatternExample.of(part.get("pattern").asText(), repeats));
            }
        }
        return strings;
    }

    /** Zero, each bound, the multiples next to each bound, and the middle between bounds. */
    private static List<BigDecimal> numbers(Written place, int variant) {
        List<BigDecimal> bounds = keywords(place, "minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum");
        BigDecimal step = keywords(place, "multipleOf").stream()
                .filter(number -> number.signum() > 0)
                .reduce(BigDecimal.ONE, BigDecimal::multiply);
        List<BigDecimal> numbers = new ArrayList<>(List.of(step.multiply(BigDecimal.valueOf(variant))));
        for (BigDecimal bound : bounds) {
            BigDecimal below = bound.divide(step, 0, RoundingMode.FLOOR);
            Stream.of(variant, variant + 1, -variant - 1)
                    .forEach(away ->
                            numbers.add(below.add(BigDecimal.valueOf(away)).multiply(step)));
            numbers.add(bound.add(bounds.get(0)).multiply(new BigDecimal("0.5")));
        }
        return numbers;
    }

    private static int bound(Written place, String keyword) {
        return keywords(place, keyword).stream()
                .reduce(BigDecimal.ZERO, BigDecimal::max)
                .min(BigDecimal.valueOf(MAX_LENGTH))
                .intValue();
    }

    private static List<BigDecimal> keywords(Written place, String... keywords) {
        return Stream.of(keywords)
                .flatMap(keyword -> place.parts().stream().map(part -> part.get(keyword)))
                .filter(JsonNode::isNumber)
                .map(JsonNode::decimalValue)
                .limit(10)
                .toList();
    }
}
