package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the properties of objects. A content model is open if it allows any further property, closed if none, and else partially open. */
final class ObjectRules {
    private static final Pattern LITERAL_PREFIX = Pattern.compile("\\^([\\w-]*)(?![*?{])[^|]*");

    private final Comparison comparison;
    private final Node reader;
    private final Written writer;
    private final Problems problems;
    private final Set<String> declared = new LinkedHashSet<>();
    private final Set<String> required = new HashSet<>();

    ObjectRules(Comparison comparison, Node reader, Written writer, Problems problems) {
        this.comparison = comparison;
        this.reader = reader;
        this.writer = writer;
        this.problems = problems;
        for (Node part : writer.parts()) {
            comparison.budget.spend(
                    part.named("properties").size() + part.get("required").size());
            declared.addAll(part.named("properties").keySet());
            part.get("required").forEach(name -> required.add(name.asText()));
        }
    }

    void compare() {
        Set<String> names = new LinkedHashSet<>(reader.named("properties").keySet());
        names.addAll(declared);
        names.forEach(this::compareProperty);
        compareFurtherProperties();
        reader.get("required").forEach(name -> compareRequired(name.asText()));
        for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
            reader.get(keyword).forEachEntry((name, dependency) -> compareDependency(keyword, name, dependency));
        }
        if (reader.has("propertyNames") && !readsNames(reader.child("propertyNames"))) {
            problems.add(
                    "PROPERTY_NAMES_NARROWED",
                    "/propertyNames",
                    "The reader's schema refuses property names that the writer's schema allows");
        }
    }

    private void compareProperty(String name) {
        Written values = written(name);
        String path = Problems.path("properties", name);
        boolean inReader = reader.named("properties").containsKey(name);
        for (Node read : schemasOf(reader, name, true)) {
            if (comparison.lenient
                    && (inReader ? !declared.contains(name) && values.parts().isEmpty() : read.isFalse())) {
                continue;
            }
            Problems found = comparison.compare(read, values);
            if (found.isEmpty() || (inReader && declared.contains(name))) {
                problems.addAll(path, found);
            } else if (inReader && values.parts().isEmpty()) {
                problems.add(
                        "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
                        path,
                        "The reader's schema has " + property(name)
                                + ", which may hold anything in the open content model of the writer's schema. With \"additionalProperties\": false it could not; compatibilityPolicy LENIENT allows this change");
            } else if (inReader) {
                problems.add(
                        "PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
                        path,
                        "The reader's schema has " + property(name)
                                + ", for which the partially open content model of the writer's schema allows other values");
            } else {
                problems.add(
                        read.isFalse()
                                ? "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL"
                                : "PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
                        path,
                        "The reader's schema lacks " + property(name)
                                + " of the writer's schema, and refuses it as a further property");
            }
        }
    }

    /** The properties that neither side names. It is enough that one of the writer's parts limits them. */
    private void compareFurtherProperties() {
        List<Node> parts = writer.parts().isEmpty() ? List.of(Node.TRUE) : List.copyOf(writer.parts());
        reader.named("patternProperties").forEach((pattern, read) -> {
            if (parts.stream().noneMatch(part -> readsMatching(pattern, read, part))) {
                problems.add(
                        "PATTERN_PROPERTIES_NARROWED",
                        Problems.path("patternProperties", pattern),
                        "The reader's schema refuses values that the writer's schema allows for properties that match the pattern");
            }
        });
        Node rest = rest(reader, true);
        if (parts.stream().noneMatch(part -> readsRest(rest, part))) {
            problems.add(
                    rest.isFalse() ? "ADDITIONAL_PROPERTIES_REMOVED" : "ADDITIONAL_PROPERTIES_NARROWED",
                    "/additionalProperties",
                    "The reader's schema refuses further properties that the writer's schema allows");
        }
    }

    private boolean readsMatching(String pattern, Node read, Node part) {
        Node same = part.named("patternProperties").get(pattern);
        if (same != null) {
            return comparison.reads(read, List.of(same));
        }
        return comparison.reads(read, List.of(rest(part, false)))
                && part.named("patternProperties").entrySet().stream()
                        .allMatch(other ->
                                disjoint(pattern, other.getKey()) || comparison.reads(read, List.of(other.getValue())));
    }

    private boolean readsRest(Node rest, Node part) {
        return comparison.reads(rest, List.of(rest(part, false)))
                && part.named("patternProperties").entrySet().stream()
                        .allMatch(other -> reader.named("patternProperties").containsKey(other.getKey())
                                || comparison.reads(rest, List.of(other.getValue())));
    }

    /** Whether the patterns demand different first characters. */
    private boolean disjoint(String one, String other) {
        comparison.budget.spend(one.length() + other.length());
        Matcher first = LITERAL_PREFIX.matcher(one);
        Matcher second = LITERAL_PREFIX.matcher(other);
        return !(one + other).contains("|")
                && first.matches()
                && second.matches()
                && !first.group(1).startsWith(second.group(1))
                && !second.group(1).startsWith(first.group(1));
    }

    private void compareRequired(String name) {
        comparison.budget.spend(1);
        Node property = reader.named("properties").getOrDefault(name, Node.TRUE);
        if (required.contains(name)
                || property.json.has("default")
                || property.child("$ref").json.has("default")) {
            return;
        }
        boolean added = !declared.contains(name) && !written(name).parts().isEmpty();
        problems.add(
                added ? "REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL" : "REQUIRED_ATTRIBUTE_ADDED",
                Problems.path(added ? "properties" : "required", name),
                "The reader's schema requires " + property(name)
                        + " and gives it no default, and the writer's schema does not require it");
    }

    private void compareDependency(String keyword, String name, JsonNode dependency) {
        if (written(name).kinds().isEmpty()) {
            return;
        }
        Set<String> present = new HashSet<>(Set.of(name));
        List<Node> schemas = new ArrayList<>();
        for (Node part : writer.parts()) {
            for (String own : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
                if (part.get(own).path(name).isArray()) {
                    part.get(own).path(name).forEach(other -> present.add(other.asText()));
                }
                schemas.add(part.named(own).getOrDefault(name, Node.TRUE));
            }
        }
        comparison.budget.spend(present.size() + dependency.size());
        String path = Problems.path(keyword, name);
        if (!dependency.isArray()) {
            problems.addAll(
                    path,
                    comparison.compare(
                            reader.named(keyword).getOrDefault(name, Node.TRUE),
                            writer.and(schemas, comparison.budget)));
        } else if (!dependency
                .valueStream()
                .map(JsonNode::asText)
                .allMatch(other -> present.contains(other) || required.contains(other))) {
            problems.add(
                    present.size() == 1 ? "DEPENDENCY_ARRAY_ADDED" : "DEPENDENCY_ARRAY_EXTENDED",
                    path,
                    "With " + property(name)
                            + ", the reader's schema requires properties that the writer's schema does not");
        }
    }

    private boolean readsNames(Node names) {
        for (Node part : writer.parts()) {
            if (rest(part, false).isFalse()
                    && part.named("patternProperties").isEmpty()
                    && part.named("properties").keySet().stream()
                            .allMatch(name -> comparison.readerAccepts(names, TextNode.valueOf(name)))) {
                return true;
            }
        }
        return comparison
                .compare(
                        names,
                        Written.of(writer.children("propertyNames"), comparison.budget)
                                .only(Written.Kind.STRING))
                .isEmpty();
    }

    private Written written(String name) {
        return Written.of(
                writer.parts().stream()
                        .flatMap(part -> schemasOf(part, name, false).stream())
                        .toList(),
                comparison.budget);
    }

    private List<Node> schemasOf(Node node, String name, boolean reading) {
        List<Node> schemas = new ArrayList<>();
        Node named = node.named("properties").get(name);
        if (named != null) {
            schemas.add(named);
        }
        for (Map.Entry<String, Node> pattern : node.named("patternProperties").entrySet()) {
            if (comparison.matches(pattern.getKey(), name)) {
                schemas.add(pattern.getValue());
            }
        }
        return schemas.isEmpty() ? List.of(rest(node, reading)) : schemas;
    }

    /** Taking unevaluatedProperties for additionalProperties is exact without other applicators, and too strict with them: safe only for a reader. */
    private static Node rest(Node node, boolean reading) {
        boolean unevaluated = node.has("unevaluatedProperties")
                && !node.has("additionalProperties")
                && (reading || node.inPlace().isEmpty());
        return node.child(unevaluated ? "unevaluatedProperties" : "additionalProperties");
    }

    private static String property(String name) {
        return "the property '" + JsonText.excerpt(name) + "'";
    }
}
