package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.json.Node.Resource;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.text.JsonText;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A schema's subschemas, linked by their references. This is the only code that resolves a reference, and it knows only the schema, its registered
 * references and the meta-schemas. Immutable once constructed.
 */
final class SchemaGraph {
    private static final int MAX_URI_CHARS = 1000;
    static final Set<String> SCHEMA_MAPS =
            Set.of("properties", "patternProperties", "dependencies", "dependentSchemas", "definitions", "$defs");
    static final Set<String> SCHEMAS =
            Set.of(("allOf anyOf oneOf not if then else items prefixItems additionalItems unevaluatedItems contains "
                            + "additionalProperties unevaluatedProperties propertyNames")
                    .split(" "));

    private final SchemaLimits limits;
    private final IdentityHashMap<JsonNode, Node> byJson = new IdentityHashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final IdentityHashMap<SchemaSource, Resource> documents = new IdentityHashMap<>();
    /** Names from all documents, for what a document's own scope lacks. */
    private final Map<String, Resource> everywhere = new HashMap<>();

    private final Map<String, Integer> dynamicAnchorCounts = new HashMap<>();

    private final Set<Node> reachable = new HashSet<>();
    final Node root;

    /** Unless {@code strict}, a reference or pattern that cannot work fails only the validations that reach it. */
    SchemaGraph(SchemaSource source, SchemaLimits limits, boolean strict) throws InvalidSchemaException {
        this.limits = limits;
        Resource document = document(source, "");
        root = add(document.json, document.draft, document);
        // Linking can add nodes.
        for (int i = 0; i < nodes.size(); i++) {
            link(nodes.get(i));
        }
        Deque<Node> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            Node node = pending.remove();
            if (reachable.add(node)) {
                node.children.values().forEach(children -> pending.addAll(children.values()));
            }
        }
        Set<Node> finite = new HashSet<>();
        for (Node node : nodes) {
            if (node.dynamicAnchor != null && dynamicAnchorCounts.getOrDefault(node.dynamicAnchor, 0) < 2) {
                node.dynamicAnchor = null;
            }
            if (strict && reaches(node)) {
                checkResolved(node);
                checkNoLoop(node, 0, finite);
                for (String pattern : node.named("patternProperties").keySet()) {
                    compile(pattern);
                }
                if (node.get("pattern").isTextual()) {
                    compile(node.get("pattern").textValue());
                }
            }
        }
    }

    Node node(JsonNode json) {
        return byJson.getOrDefault(json, Node.TRUE);
    }

    /** False for a definition that nothing uses. */
    boolean reaches(Node node) {
        return reachable.contains(node);
    }

    private static void checkResolved(Node node) throws InvalidSchemaException {
        for (String keyword : Node.REFS) {
            if (node.has(keyword) && node.named(keyword).isEmpty()) {
                throw new InvalidSchemaException(unresolved(node.get(keyword).asText()));
            }
        }
    }

    private static void compile(String pattern) throws InvalidSchemaException {
        try {
            BoundedPattern.compile(pattern);
        } catch (IllegalArgumentException e) {
            throw new InvalidSchemaException(String.valueOf(e.getMessage()));
        }
    }

    private Resource document(SchemaSource source, String uri) throws InvalidSchemaException {
        Resource known = documents.get(source);
        if (known != null) {
            return known;
        }
        JsonNode json = JsonText.readSchema(source.text(), limits);
        if (!json.isObject() && !json.isBoolean()) {
            throw new InvalidSchemaException("A JSON Schema is an object, true or false");
        }
        Resource retrieved =
                new Resource(uri, json, Draft.named(json.path("$schema").asText()), new HashMap<>());
        Resource document = json.isObject() ? add(json, retrieved.draft, retrieved).resource : retrieved;
        documents.put(source, document);
        for (SchemaSource.Reference reference : source.references()) {
            String resolved = resolve(document.uri, withoutFragment(reference.name()));
            Resource target = document(reference.source(), resolved);
            register(withoutFragment(reference.name()), target, document.scope);
            register(resolved, target, document.scope);
        }
        return document;
    }

    private void register(String uri, Resource resource, Map<String, Resource> scope) {
        scope.putIfAbsent(uri, resource);
        everywhere.putIfAbsent(uri, resource);
    }

    private Node add(JsonNode json, Draft outerDraft, Resource outer) throws InvalidSchemaException {
        if (!json.isObject()) {
            return json.isBoolean() && !json.booleanValue() ? Node.FALSE : Node.TRUE;
        }
        Node known = byJson.get(json);
        if (known != null) {
            return known;
        }
        Draft draft = json.path("$schema").isTextual()
                ? Draft.named(json.path("$schema").asText())
                : outerDraft;
        String id = json.path(draft == Draft.V4 ? "id" : "$id").asText();
        Resource resource = outer;
        boolean idIgnored = draft.ignoresSiblingsOfRef() && json.has("$ref") && byJson.containsKey(outer.json);
        if (!withoutFragment(id).isEmpty() && !idIgnored) {
            resource = new Resource(resolve(outer.uri, withoutFragment(id)), json, draft, outer.scope);
            register(resource.uri, resource, outer.scope);
        }
        Node node = new Node(json, draft, resource);
        byJson.put(json, node);
        nodes.add(node);
        addAnchors(node, id);
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            Map<String, Node> children = new LinkedHashMap<>();
            for (Map.Entry<String, JsonNode> child :
                    subschemas(member.getKey(), member.getValue()).entrySet()) {
                if (child.getValue().isObject() || child.getValue().isBoolean()) {
                    children.put(child.getKey(), add(child.getValue(), draft, resource));
                }
            }
            if (!children.isEmpty() && node.has(member.getKey())) {
                node.children.put(member.getKey(), children);
            }
        }
        return node;
    }

    private void addAnchors(Node node, String id) {
        node.resource.anchors.putIfAbsent(fragment(id), node);
        node.resource.anchors.putIfAbsent(node.json.path("$anchor").asText(), node);
        if (node.json.has("$dynamicAnchor")
                || node.json.path("$recursiveAnchor").asBoolean()) {
            String name = node.json.path("$dynamicAnchor").asText();
            node.resource.anchors.putIfAbsent(name, node);
            node.resource.dynamicAnchors.putIfAbsent(name, node);
            dynamicAnchorCounts.merge(name, 1, Integer::sum);
        }
    }

    private static Map<String, JsonNode> subschemas(String keyword, JsonNode value) {
        Map<String, JsonNode> found = new LinkedHashMap<>();
        if (SCHEMA_MAPS.contains(keyword)) {
            value.forEachEntry(found::put);
        } else if (SCHEMAS.contains(keyword) && value.isArray()) {
            value.forEach(item -> found.put(String.valueOf(found.size()), item));
        } else if (SCHEMAS.contains(keyword)) {
            found.put("", value);
        }
        return found;
    }

    private void link(Node node) throws InvalidSchemaException {
        for (String keyword : Node.REFS) {
            if (!node.has(keyword)) {
                continue;
            }
            String ref = node.get(keyword).asText();
            Node target = target(node.resource, ref);
            if (target != null) {
                node.children.put(keyword, Map.of("", target));
                if (!keyword.equals("$ref") && target.resource.dynamicAnchors.containsKey(fragment(ref))) {
                    node.dynamicAnchor = fragment(ref);
                }
            }
        }
    }

    static String unresolved(String ref) {
        return "The reference '" + JsonText.excerpt(ref)
                + "' names nothing in the schema or in its registered references. No URL or file is ever "
                + "opened: register the other schema, and list it under references with that name";
    }

    private @Nullable Node target(Resource from, String ref) throws InvalidSchemaException {
        String name = withoutFragment(ref);
        Resource resource = name.isEmpty() ? from : resource(from, name);
        if (resource == null) {
            return null;
        }
        String fragment = fragment(ref);
        if (!fragment.isEmpty() && !fragment.startsWith("/")) {
            return resource.anchors.get(fragment);
        }
        JsonNode json = fragment.length() > MAX_URI_CHARS ? null : resource.json.at(fragment);
        return json != null && (json.isObject() || json.isBoolean()) ? add(json, resource.draft, resource) : null;
    }

    private @Nullable Resource resource(Resource from, String name) throws InvalidSchemaException {
        String uri = resolve(from.uri, name);
        for (Map<String, Resource> scope : List.of(from.scope, everywhere)) {
            Resource found = scope.getOrDefault(uri, scope.get(name));
            if (found != null) {
                return found;
            }
        }
        SchemaSource meta = MetaSchemas.source(uri);
        return meta == null ? null : document(meta, uri);
    }

    private void checkNoLoop(Node node, int depth, Set<Node> finite) throws InvalidSchemaException {
        if (depth > limits.maxDepth()) {
            throw new InvalidSchemaException(
                    "The schema's references form a loop that never reaches a property or an item, or a chain beyond the depth "
                            + "limit of " + limits.maxDepth());
        }
        if (!finite.contains(node)) {
            for (Node next : node.inPlace()) {
                checkNoLoop(next, depth + 1, finite);
            }
            finite.add(node);
        }
    }

    private static String resolve(String base, String name) throws InvalidSchemaException {
        if (base.length() + name.length() > MAX_URI_CHARS) {
            throw new InvalidSchemaException("The URI '" + JsonText.excerpt(name)
                    + "' and its base exceed the limit of " + MAX_URI_CHARS + " characters");
        }
        try {
            return new URI(base).resolve(new URI(name)).toString();
        } catch (URISyntaxException e) {
            // A reference's name may be any text.
            return name;
        }
    }

    private static String withoutFragment(String uri) {
        return uri.contains("#") ? uri.substring(0, uri.indexOf('#')) : uri;
    }

    private static String fragment(String uri) {
        String fragment = uri.contains("#") ? uri.substring(uri.indexOf('#') + 1) : "";
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return fragment;
        }
    }
}
