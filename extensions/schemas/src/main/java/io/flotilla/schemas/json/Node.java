package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.networknt.schema.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A schema or subschema with its references resolved. Compared by identity. Only {@link SchemaGraph} changes it, while it builds the graph. */
final class Node {
    static final Node TRUE =
            new Node(BooleanNode.TRUE, Draft.V7, new Resource("", BooleanNode.TRUE, Draft.V7, new HashMap<>()));
    static final Node FALSE = new Node(BooleanNode.FALSE, Draft.V7, TRUE.resource);
    static final List<String> REFS = List.of("$ref", "$dynamicRef", "$recursiveRef");

    /** A document, or a subschema with an id of its own. */
    static final class Resource {
        final String uri;
        final JsonNode json;
        final Draft draft;
        /** What the enclosing document can name: its own resources and its registered references. */
        final Map<String, Resource> scope;

        final Map<String, Node> anchors = new HashMap<>();
        /** A {@code $recursiveAnchor} has the empty name. */
        final Map<String, Node> dynamicAnchors = new HashMap<>();

        Resource(String uri, JsonNode json, Draft draft, Map<String, Resource> scope) {
            this.uri = uri;
            this.json = json;
            this.draft = draft;
            this.scope = scope;
        }
    }

    final JsonNode json;
    final Draft draft;
    final Resource resource;
    /** The keywords that take effect in this draft. */
    final Map<String, JsonNode> assertions = new LinkedHashMap<>();
    /** By keyword, then by name or index. A keyword's only subschema, and the target of a reference, have the empty name. */
    final Map<String, Map<String, Node>> children = new LinkedHashMap<>();
    /** The anchor that a dynamic reference looks up, if the path to this node can change its target. */
    @Nullable
    String dynamicAnchor;
    /** Set at the first validation; a race only repeats the work. */
    volatile @Nullable Schema compiled;

    Node(JsonNode json, Draft draft, Resource resource) {
        this.json = json;
        this.draft = draft;
        this.resource = resource;
        boolean onlyRef = draft.ignoresSiblingsOfRef() && json.has("$ref");
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            if (onlyRef ? member.getKey().equals("$ref") : draft.asserts(member.getKey())) {
                assertions.put(member.getKey(), member.getValue());
            }
        }
    }

    boolean isFalse() {
        return json.isBoolean() && !json.booleanValue();
    }

    boolean isTrue() {
        return !isFalse() && assertions.isEmpty();
    }

    boolean has(String keyword) {
        return assertions.containsKey(keyword);
    }

    JsonNode get(String keyword) {
        return assertions.getOrDefault(keyword, MissingNode.getInstance());
    }

    Map<String, Node> named(String keyword) {
        return children.getOrDefault(keyword, Map.of());
    }

    List<Node> list(String keyword) {
        return List.copyOf(named(keyword).values());
    }

    /** The keyword's only subschema; {@link #TRUE} if there is none. */
    Node child(String keyword) {
        return named(keyword).getOrDefault("", TRUE);
    }

    /** The subschemas that every valid value also fits. */
    List<Node> conjuncts() {
        List<Node> all = new ArrayList<>(named("allOf").values());
        for (String keyword : REFS) {
            if (keyword.equals("$ref") || dynamicAnchor == null) {
                all.addAll(named(keyword).values());
            }
        }
        return all;
    }

    /** The subschemas that apply to the value itself, not to a part of it. */
    List<Node> inPlace() {
        List<Node> all = new ArrayList<>();
        for (String keyword : List.of(
                "$ref",
                "$dynamicRef",
                "$recursiveRef",
                "allOf",
                "anyOf",
                "oneOf",
                "not",
                "if",
                "then",
                "else",
                "dependencies",
                "dependentSchemas")) {
            all.addAll(named(keyword).values());
        }
        return all;
    }
}
