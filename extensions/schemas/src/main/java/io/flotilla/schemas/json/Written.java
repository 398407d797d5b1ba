package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The values that a writer may produce at one place: those that fit all the parts and have one of the kinds. Ignoring a keyword of a part only adds
 * values, so it can make a verdict cautious but never wrong.
 *
 * @param parts includes what each part refers to and its allOf
 * @param decided the anyOf and oneOf keywords that have one branch among the parts
 */
record Written(Set<Node> parts, Set<Kind> kinds, Set<Choice> decided) {
    /** The type "number" is INTEGER and FRACTION. */
    enum Kind {
        NULL,
        BOOLEAN,
        INTEGER,
        FRACTION,
        STRING,
        ARRAY,
        OBJECT;

        String label() {
            return this == FRACTION ? "number" : name().toLowerCase(Locale.ROOT);
        }
    }

    record Choice(Node node, String keyword) {}

    static Written of(Collection<Node> nodes, Budget budget) {
        return new Written(Set.of(), EnumSet.allOf(Kind.class), Set.of()).and(nodes, budget);
    }

    /** The kinds that a node's own type keyword allows. */
    static Set<Kind> kindsOf(Node node) {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        JsonNode type = node.get("type");
        for (Kind kind : Kind.values()) {
            for (JsonNode name : type.isArray() ? type : List.of(type)) {
                if (name.isMissingNode()
                        ? !node.isFalse()
                        : name.asText().equals(kind.label())
                                || (kind == Kind.INTEGER && name.asText().equals("number"))) {
                    kinds.add(kind);
                }
            }
        }
        return kinds;
    }

    static Kind kindOf(JsonNode value) {
        return switch (value.getNodeType()) {
            case NUMBER -> value.canConvertToExactIntegral() ? Kind.INTEGER : Kind.FRACTION;
            case STRING -> Kind.STRING;
            case BOOLEAN -> Kind.BOOLEAN;
            case ARRAY -> Kind.ARRAY;
            case OBJECT -> Kind.OBJECT;
            default -> Kind.NULL;
        };
    }

    Written and(Collection<Node> nodes, Budget budget) {
        budget.spend(parts.size() + decided.size());
        Set<Node> all = new LinkedHashSet<>(parts);
        Set<Kind> common = EnumSet.noneOf(Kind.class);
        common.addAll(kinds);
        Deque<Node> pending = new ArrayDeque<>(nodes);
        while (!pending.isEmpty()) {
            Node node = pending.remove();
            budget.spend(1 + node.get("type").size());
            if (!node.isTrue() && all.add(node)) {
                common.retainAll(kindsOf(node));
                pending.addAll(node.conjuncts());
            }
        }
        return new Written(all, common, decided);
    }

    Written choosing(Choice choice, Node branch, Budget budget) {
        Set<Choice> choices = new HashSet<>(decided);
        choices.add(choice);
        return new Written(parts, kinds, choices).and(List.of(branch), budget);
    }

    Written only(Kind kind) {
        return new Written(parts, kinds.contains(kind) ? EnumSet.of(kind) : Set.of(), decided);
    }

    List<Node> having(String keyword) {
        return parts.stream().filter(part -> part.has(keyword)).toList();
    }

    List<Node> children(String keyword) {
        return having(keyword).stream().map(part -> part.child(keyword)).toList();
    }

    boolean isNumeric() {
        return kinds.contains(Kind.INTEGER) || kinds.contains(Kind.FRACTION);
    }
}
