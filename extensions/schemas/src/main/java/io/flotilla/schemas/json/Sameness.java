package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds subschemas that assert the same, through their references. An unchanged subschema is compatible even where no rule could prove it. */
final class Sameness {
    private record Pair(Node left, Node right) {}

    private final Set<Pair> known = new HashSet<>();
    private final Budget budget;

    Sameness(Budget budget) {
        this.budget = budget;
    }

    boolean same(Node left, Node right) {
        Set<Pair> seen = new HashSet<>();
        Deque<Pair> pending = new ArrayDeque<>();
        pending.add(new Pair(left, right));
        while (!pending.isEmpty()) {
            Pair pair = pending.remove();
            budget.spend(1);
            if (!known.contains(pair) && seen.add(pair) && !sameKeywords(pair.left(), pair.right(), pending)) {
                return false;
            }
        }
        known.addAll(seen);
        return true;
    }

    private boolean sameKeywords(Node left, Node right, Deque<Pair> pending) {
        if (left.isFalse() != right.isFalse() || !left.assertions.keySet().equals(right.assertions.keySet())) {
            return false;
        }
        for (String keyword : left.assertions.keySet()) {
            Map<String, Node> children = left.named(keyword);
            budget.spend(children.size());
            if (!children.keySet().equals(right.named(keyword).keySet())) {
                return false;
            }
            children.forEach((name, child) ->
                    pending.add(new Pair(child, right.named(keyword).getOrDefault(name, Node.TRUE))));
            // Dependencies mix subschemas with lists of names.
            if ((children.isEmpty() || keyword.equals("dependencies"))
                    && !equal(left.get(keyword), right.get(keyword))) {
                return false;
            }
        }
        return true;
    }

    private boolean equal(JsonNode left, JsonNode right) {
        return Values.key(left, budget).equals(Values.key(right, budget));
    }
}
