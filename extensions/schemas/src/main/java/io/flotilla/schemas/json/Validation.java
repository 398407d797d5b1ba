package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.path.PathType;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import io.flotilla.schemas.text.JsonText;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One validation with networknt's library, confined: every keyword pays from a budget, references follow the {@link SchemaGraph}, and the library can
 * load nothing.
 */
final class Validation {
    private static final int MAX_ERRORS = 10;
    /** The library passes no context to a regular expression. */
    private static final ThreadLocal<Validation> CURRENT = new ThreadLocal<>();

    private static final Map<Draft, Dialect> DIALECTS = new EnumMap<>(Draft.class);
    private static final Map<Draft, SchemaRegistry> REGISTRIES = new EnumMap<>(Draft.class);

    static {
        for (Draft draft : Draft.values()) {
            DIALECTS.put(draft, dialect(draft));
            REGISTRIES.put(draft, registry(draft));
        }
    }

    private final SchemaGraph graph;
    private final Budget budget;

    private Validation(SchemaGraph graph, Budget budget) {
        this.graph = graph;
        this.budget = budget;
    }

    /** Returns the first few mistakes, each with its field; throws {@link Budget.Exhausted} if there is no verdict. */
    static List<String> mistakes(SchemaGraph graph, Node node, JsonNode value, Budget budget) {
        return errors(graph, node, value, budget).stream()
                .map(Validation::describe)
                .distinct()
                .limit(3)
                .toList();
    }

    static boolean fits(SchemaGraph graph, Node node, JsonNode value, Budget budget) {
        return errors(graph, node, value, budget).isEmpty();
    }

    private static List<com.networknt.schema.Error> errors(
            SchemaGraph graph, Node node, JsonNode value, Budget budget) {
        CURRENT.set(new Validation(graph, budget));
        try {
            budget.spend(5);
            return compiled(node).validate(value);
        } catch (Budget.Exhausted e) {
            throw e;
        } catch (RuntimeException e) {
            // The library compiles a subschema at its first use, and nothing has checked an imported one.
            throw new Budget.Exhausted("the schema is invalid: " + JsonText.excerpt(String.valueOf(e.getMessage())));
        } finally {
            CURRENT.remove();
        }
    }

    private static String describe(com.networknt.schema.Error error) {
        StringBuilder path = new StringBuilder();
        NodePath location = error.getInstanceLocation();
        for (int i = 0; i < location.getNameCount(); i++) {
            path.append(
                    location.getElement(i) instanceof Integer index
                            ? "[" + index + "]"
                            : (i == 0 ? "" : ".") + location.getElement(i));
        }
        return (path.isEmpty() ? "" : "field " + JsonText.excerpt(path.toString()) + ": ")
                + JsonText.excerpt(error.getMessage());
    }

    private static Validation current() {
        return Objects.requireNonNull(CURRENT.get());
    }

    private static Schema compiled(Node node) {
        Schema schema = node.compiled;
        if (schema == null) {
            schema = Objects.requireNonNull(REGISTRIES.get(node.draft)).getSchema(node.json);
            node.compiled = schema;
        }
        return schema;
    }

    private static SchemaRegistry registry(Draft draft) {
        SchemaRegistryConfig config = SchemaRegistryConfig.builder()
                .preloadSchema(false)
                .formatAssertionsEnabled(false)
                .locale(Locale.ENGLISH)
                .pathType(PathType.JSON_POINTER)
                .regularExpressionFactory(regex -> {
                    BoundedPattern pattern = BoundedPattern.compile(regex);
                    return text -> pattern.find(text, current().budget);
                })
                .build();
        return SchemaRegistry.builder()
                .defaultDialectId(draft.dialect().getId())
                .dialectRegistry((id, registry) -> DIALECTS.get(Draft.named(id)))
                .schemaCacheEnabled(false)
                .schemaRegistryConfig(config)
                .schemaLoader(new SchemaLoader(List.of(), List.of()) {
                    @Override
                    public InputStreamSource getSchemaResource(AbsoluteIri iri) {
                        throw new Budget.Exhausted(SchemaGraph.unresolved(iri.toString()));
                    }
                })
                .build();
    }

    private static Dialect dialect(Draft draft) {
        Dialect standard = draft.dialect();
        // The graph has resolved the ids already, so the library gets a name for them that no schema uses.
        Dialect.Builder builder = Dialect.builder(standard.getId())
                .specificationVersion(standard.getSpecificationVersion())
                .vocabularies(Map.of())
                .idKeyword("$unusedId")
                .unknownKeywordFactory((name, context) -> null);
        standard.getKeywords().forEach((name, keyword) -> {
            if (draft.asserts(name) && !name.equals("then") && !name.equals("else")) {
                builder.keyword(new Metered(keyword));
            }
        });
        for (String constant : List.of("true", "false")) {
            builder.keyword(new Metered(
                    Objects.requireNonNull(Draft.V7.dialect().getKeywords().get(constant))));
        }
        return builder.build();
    }

    private interface Check {
        void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at);
    }

    private interface Rule {
        boolean holds(JsonNode value, Budget budget);
    }

    private record Metered(Keyword keyword) implements Keyword {
        @Override
        public String getValue() {
            return keyword.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode argument, Schema parent, SchemaContext schemas) throws Exception {
            String name = keyword.getValue();
            if (!EffectiveSchema.applies(name, parent.getSchemaNode())) {
                return new MeteredValidator(name, location, 1, (context, value, root, at) -> {});
            }
            // The library's enum and uniqueItems hash whole trees, and its multipleOf rounds large integers.
            Check check = switch (name) {
                case "$ref", "$dynamicRef", "$recursiveRef" ->
                    (context, value, root, at) ->
                            compiled(current().target(parent, name, context)).validate(context, value, root, at);
                case "enum", "const" -> {
                    Set<String> allowed = new HashSet<>();
                    Budget once = new Budget(Long.MAX_VALUE);
                    (name.equals("enum") ? argument : List.of(argument))
                            .forEach(value -> allowed.add(Values.key(value, once)));
                    yield rule(
                            "must be " + (name.equals("enum") ? "one of " : "") + JsonText.excerpt(argument.toString()),
                            (value, budget) -> allowed.contains(Values.key(value, budget)));
                }
                case "uniqueItems" ->
                    rule(
                            "must not have equal items",
                            (value, budget) -> !argument.asBoolean()
                                    || !value.isArray()
                                    || value.valueStream()
                                                    .map(item -> Values.key(item, budget))
                                                    .distinct()
                                                    .count()
                                            == value.size());
                case "multipleOf" ->
                    rule(
                            "must be a multiple of " + argument.asText(),
                            (value, budget) -> !value.isNumber()
                                    || Values.isMultiple(value.decimalValue(), argument.decimalValue(), budget));
                default -> keyword.newValidator(location, argument, parent, schemas)::validate;
            };
            return new MeteredValidator(name, location, name.equals("enum") ? 1 : 1 + argument.size(), check);
        }

        private Check rule(String message, Rule rule) {
            return (context, value, root, at) -> {
                if (!rule.holds(value, current().budget)) {
                    context.addError(com.networknt.schema.Error.builder()
                            .keyword(getValue())
                            .instanceLocation(at)
                            .messageSupplier(() -> message)
                            .build());
                }
            };
        }
    }

    private record MeteredValidator(String name, SchemaLocation location, int cost, Check check)
            implements KeywordValidator {
        @Override
        public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
            Budget budget = current().budget;
            budget.spend(
                    cost + value.size() + (value.isTextual() ? value.textValue().length() / 64 : 0));
            if (value.isBigDecimal() || value.isBigInteger()) {
                budget.spend(Values.cost(value.decimalValue()));
            }
            if (context.isUnevaluatedPropertiesPresent() || context.isUnevaluatedItemsPresent()) {
                budget.spend(context.getAnnotations()
                        .asMap()
                        .getOrDefault(at, List.of())
                        .size());
            }
            // Each alternative of anyOf, not and the like has a list of its own, so a full list means that its verdict
            // is known.
            if (context.getErrors().size() >= MAX_ERRORS) {
                return;
            }
            budget.enter();
            check.validate(context, value, root, at);
            budget.leave();
            List<com.networknt.schema.Error> errors = context.getErrors();
            if (errors.size() > MAX_ERRORS) {
                errors.subList(MAX_ERRORS, errors.size()).clear();
            }
        }

        @Override
        public String getKeyword() {
            return name;
        }

        @Override
        public SchemaLocation getSchemaLocation() {
            return location;
        }
    }

    private Node target(Schema parent, String keyword, ExecutionContext context) {
        Node node = graph.node(parent.getSchemaNode());
        if (node.named(keyword).isEmpty()) {
            throw new Budget.Exhausted(SchemaGraph.unresolved(node.get(keyword).asText()));
        }
        if (node.dynamicAnchor != null && !keyword.equals("$ref")) {
            for (Schema outer : context.getEvaluationSchema()) {
                budget.spend(1);
                Node anchored = graph.node(outer.getSchemaNode())
                        .resource
                        .dynamicAnchors
                        .get(node.dynamicAnchor);
                if (anchored != null) {
                    return anchored;
                }
            }
        }
        return node.child(keyword);
    }
}
