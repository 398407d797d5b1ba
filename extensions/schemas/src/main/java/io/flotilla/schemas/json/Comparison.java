package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.flotilla.schemas.json.Written.Choice;
import io.flotilla.schemas.json.Written.Kind;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a reader's schema accepts every value that a writer's schema accepts, and reports what it cannot prove. Two changes pass without proof,
 * because users of other registries rely on them: a newly required property that has a default, and a oneOf whose branches may overlap.
 */
final class Comparison {
    private static final int MAX_STEPS = 5_000_000;
    private static final int STEPS_PER_PAIR = 25;
    private static final List<String> ALTERNATIVES = List.of("anyOf", "oneOf");

    private record Pair(Node reader, Written writer) {}

    final Budget budget;

    /** Whether an open or closed content model may gain and lose optional properties without proof. */
    final boolean lenient;

    private final SchemaGraph readerGraph;
    private final SchemaGraph writerGraph;
    private final Sameness sameness;
    private final Map<String, BoundedPattern> patterns = new HashMap<>();
    /** A pair still being compared counts as compatible, which ends recursion. If it fails, what was concluded since is dropped. */
    private final Map<Pair, Problems> results = new HashMap<>();

    private final List<Pair> assumed = new ArrayList<>();
    /** With the roles swapped, for what is under a "not". */
    private @Nullable Comparison reverse;

    private Comparison(SchemaGraph readerGraph, SchemaGraph writerGraph, Budget budget, boolean lenient) {
        this.lenient = lenient;
        this.readerGraph = readerGraph;
        this.writerGraph = writerGraph;
        this.budget = budget;
        this.sameness = new Sameness(budget);
    }

    static List<Incompatibility> problems(SchemaGraph reader, SchemaGraph writer, boolean lenient) {
        try {
            return new Comparison(reader, writer, new Budget(MAX_STEPS), lenient)
                    .compare(reader.root, List.of(writer.root))
                    .fromRoot();
        } catch (Budget.Exhausted e) {
            return List.of(new Incompatibility(
                    "SCHEMA_TOO_COMPLEX",
                    "#/",
                    "Cannot compare the schemas: " + e.getMessage() + ". Simplify them, or use compatibility NONE"));
        }
    }

    Problems compare(Node reader, Collection<Node> writers) {
        return compare(reader, Written.of(writers, budget));
    }

    boolean reads(Node reader, Collection<Node> writers) {
        return compare(reader, writers).isEmpty();
    }

    Problems compare(Node reader, Written writer) {
        budget.spend(1 + writer.parts().size());
        if (reader.isTrue() || writer.kinds().isEmpty()) {
            return new Problems();
        }
        Pair pair = new Pair(reader, writer);
        Problems known = results.putIfAbsent(pair, new Problems());
        if (known != null) {
            return known;
        }
        int mark = assumed.size();
        assumed.add(pair);
        // A comparison takes about twice the stack of a keyword's validation.
        budget.enter();
        budget.enter();
        Problems problems = compareNew(reader, writer);
        budget.leave();
        budget.leave();
        budget.spend(STEPS_PER_PAIR + problems.cost());
        if (!problems.isEmpty()) {
            while (assumed.size() > mark) {
                Pair dropped = assumed.removeLast();
                results.remove(dropped);
            }
            results.put(pair, problems);
        }
        return problems;
    }

    boolean readerAccepts(Node reader, JsonNode value) {
        return Validation.fits(readerGraph, reader, value, budget);
    }

    boolean matches(String pattern, String name) {
        try {
            return patterns.computeIfAbsent(pattern, BoundedPattern::compile).find(name, budget);
        } catch (IllegalArgumentException e) {
            throw new Budget.Exhausted(String.valueOf(e.getMessage()));
        }
    }

    private Problems compareNew(Node reader, Written writer) {
        Problems problems = new Problems();
        for (Node part : writer.parts()) {
            if (sameness.same(reader, part)) {
                return problems;
            }
        }
        List<JsonNode> values = enumerate(writer);
        if (values != null) {
            compareValues(reader, writer, values, problems);
            return problems;
        }
        for (String keyword : ALTERNATIVES) {
            for (Node part : writer.having(keyword)) {
                Choice choice = new Choice(part, keyword);
                if (!writer.decided().contains(choice)) {
                    for (Node branch : part.list(keyword)) {
                        problems.addAll("", compare(reader, writer.choosing(choice, branch, budget)));
                    }
                    return problems;
                }
            }
        }
        compareTypes(reader, writer, problems);
        if (problems.isEmpty()) {
            compareApplicators(reader, writer, problems);
            Bounds.compare(reader, writer, budget, problems);
            if (writer.kinds().contains(Kind.OBJECT)) {
                new ObjectRules(this, reader, writer.only(Kind.OBJECT), problems).compare();
            }
            if (writer.kinds().contains(Kind.ARRAY)) {
                new ArrayRules(this, reader, writer, problems).compare();
            }
        }
        return problems;
    }

    /** A list that has all the writer's values; null if there is none. */
    private static @Nullable List<JsonNode> enumerate(Written writer) {
        for (Node part : writer.parts()) {
            if (part.has("const") || part.get("enum").isArray()) {
                return part.has("const")
                        ? List.of(part.get("const"))
                        : part.get("enum").valueStream().toList();
            }
        }
        return List.of(Kind.NULL, Kind.BOOLEAN).containsAll(writer.kinds())
                ? List.of(NullNode.instance, BooleanNode.TRUE, BooleanNode.FALSE)
                : null;
    }

    private void compareValues(Node reader, Written writer, List<JsonNode> values, Problems problems) {
        budget.spend(values.size());
        for (JsonNode value : values) {
            Kind kind = Written.kindOf(value);
            if (writer.kinds().contains(kind)
                    && !readerAccepts(reader, value)
                    && writer.parts().stream().allMatch(part -> Validation.fits(writerGraph, part, value, budget))) {
                Written read = Written.of(List.of(reader), budget);
                String error = !read.kinds().contains(kind)
                        ? "TYPE_CHANGED"
                        : ALTERNATIVES.stream().anyMatch(reader::has)
                                ? "COMBINED_TYPE_SUBSCHEMAS_CHANGED"
                                : enumerate(read) != null ? "ENUM_ARRAY_NARROWED" : "TYPE_NARROWED";
                problems.add(
                        error,
                        "",
                        "The reader's schema refuses the value " + JsonText.excerpt(value.toString())
                                + ", which the writer's schema allows");
                return;
            }
        }
    }

    private static void compareTypes(Node reader, Written writer, Problems problems) {
        List<Kind> refused = new ArrayList<>(writer.kinds());
        refused.removeAll(Written.kindsOf(reader));
        if (!refused.isEmpty()) {
            problems.add(
                    refused.size() < writer.kinds().size() ? "TYPE_NARROWED" : "TYPE_CHANGED",
                    "",
                    "The reader's schema refuses the types "
                            + refused.stream().map(Kind::label).toList() + ", which the writer's schema allows");
        } else if (reader.has("enum") || reader.has("const")) {
            problems.add(
                    "ENUM_ARRAY_NARROWED",
                    "",
                    "The reader's schema allows only listed values, and the writer's schema has no such list");
        }
    }

    private void compareApplicators(Node reader, Written writer, Problems problems) {
        for (String keyword : Node.REFS) {
            if (reader.has(keyword)
                    && (reader.named(keyword).isEmpty() || (reader.dynamicAnchor != null && !keyword.equals("$ref")))) {
                problems.add(
                        "TYPE_CHANGED",
                        "/" + keyword,
                        "The reader's schema has a reference without a fixed target, and differs from the writer's schema");
            } else {
                problems.addAll("", compare(reader.child(keyword), writer));
            }
        }
        reader.named("allOf")
                .forEach((index, part) -> problems.addAll(Problems.path("allOf", index), compare(part, writer)));
        for (String keyword : ALTERNATIVES) {
            if (reader.has(keyword)) {
                writer.kinds().forEach(kind -> compareAlternatives(reader, keyword, writer.only(kind), problems));
            }
        }
        if (reader.has("not") && !excludes(writer, reader.child("not"))) {
            problems.add(
                    "NOT_TYPE_EXTENDED",
                    "/not",
                    "The reader's schema excludes values that the writer's schema may allow");
        }
        if (reader.has("if")) {
            List<Node> alike = writer.having("if").stream()
                    .filter(part -> sameness.same(reader.child("if"), part.child("if")))
                    .toList();
            for (String outcome : List.of("then", "else")) {
                Written narrowed = writer.and(
                        alike.stream().map(part -> part.child(outcome)).toList(), budget);
                problems.addAll("/" + outcome, compare(reader.child(outcome), narrowed));
            }
        }
    }

    /** For a writer of one kind: some branch must read all its values. */
    private void compareAlternatives(Node reader, String keyword, Written writer, Problems problems) {
        Map<String, Node> candidates = new HashMap<>();
        boolean read = false;
        for (Map.Entry<String, Node> branch : reader.named(keyword).entrySet()) {
            if (Written.of(List.of(branch.getValue()), budget).kinds().containsAll(writer.kinds())) {
                candidates.put(branch.getKey(), branch.getValue());
            }
        }
        // An unchanged branch is much cheaper to find than a proof.
        for (Node branch : candidates.values()) {
            read = read || writer.parts().stream().anyMatch(part -> sameness.same(branch, part));
        }
        for (Node branch : candidates.values()) {
            read = read || compare(branch, writer).isEmpty();
        }
        if (!read) {
            boolean fewer = writer.decided().stream()
                    .anyMatch(choice -> choice.node().named(choice.keyword()).size()
                            > reader.named(keyword).size());
            problems.add(
                    fewer ? "SUM_TYPE_NARROWED" : "COMBINED_TYPE_SUBSCHEMAS_CHANGED",
                    "/" + keyword,
                    "No branch in the reader's schema accepts every "
                            + writer.kinds().iterator().next().label() + " that the writer's schema allows");
            if (candidates.size() == 1) {
                candidates.forEach(
                        (index, branch) -> problems.addAll(Problems.path(keyword, index), compare(branch, writer)));
            }
        } else if (keyword.equals("oneOf")
                && candidates.size() > 1
                && writer.having("oneOf").isEmpty()
                && writer.having("anyOf").stream()
                        .anyMatch(part -> part.named("anyOf").size() > 1)) {
            problems.add(
                    "COMBINED_TYPE_CHANGED",
                    "/oneOf",
                    "The reader's schema has oneOf where the writer's schema has anyOf, and a value may fit two branches");
        }
    }

    private boolean excludes(Written writer, Node excluded) {
        if (Collections.disjoint(
                writer.kinds(), Written.of(List.of(excluded), budget).kinds())) {
            return true;
        }
        if (reverse == null) {
            reverse = new Comparison(/* readerGraph= */ writerGraph, /* writerGraph= */ readerGraph, budget, false);
        }
        Comparison swapped = reverse;
        return writer.children("not").stream().anyMatch(own -> swapped.reads(own, List.of(excluded)));
    }
}
