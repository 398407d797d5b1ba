package io.flotilla.schemas.json;

import java.util.List;

/** Compares the items of arrays and tuples. */
record ArrayRules(Comparison comparison, Node reader, Written writer, Problems problems) {
    void compare() {
        int readerLength = tupleLength(reader);
        int writerLength =
                writer.parts().stream().mapToInt(ArrayRules::tupleLength).max().orElse(0);
        int length = Math.max(readerLength, writerLength);
        double maxItems = Bounds.max("maxItems", writer);
        for (int i = 0; i <= length && i < maxItems; i++) {
            int index = i;
            Written items = Written.of(
                    writer.parts().stream()
                            .map(part -> item(part, index, part.inPlace().isEmpty() && !part.has("contains")))
                            .toList(),
                    comparison.budget);
            if (items.kinds().isEmpty()) {
                break;
            }
            Node read = item(reader, i, true);
            Problems found = comparison.compare(read, items);
            String path = Problems.path("items", i);
            if (found.isEmpty() || length == 0 || (i < readerLength && i < writerLength)) {
                problems.addAll(length == 0 ? "/items" : path, found);
            } else if (i == length) {
                problems.add(
                        read.isFalse() ? "ADDITIONAL_ITEMS_REMOVED" : "ADDITIONAL_ITEMS_NARROWED",
                        "/additionalItems",
                        "The reader's schema refuses further items that the writer's schema allows");
            } else if (i < readerLength) {
                problems.add(
                        items.parts().isEmpty()
                                ? "ITEM_ADDED_TO_OPEN_CONTENT_MODEL"
                                : "ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
                        path,
                        "The reader's schema describes an item for which the writer's schema allows other values");
            } else {
                problems.add(
                        read.isFalse()
                                ? "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL"
                                : "ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
                        path,
                        "The reader's schema lacks an item of the writer's schema, and refuses it as a further item");
            }
        }
        if (reader.has("contains") && writer.having("contains").stream().noneMatch(this::containsEnough)) {
            problems.add(
                    "CONTAINS_NARROWED",
                    "/contains",
                    "The reader's schema demands items that the writer's schema does not guarantee");
        }
    }

    private boolean containsEnough(Node part) {
        return part.get("minContains").asDouble(1) >= reader.get("minContains").asDouble(1)
                && comparison.reads(reader.child("contains"), List.of(part.child("contains")))
                && (!reader.has("maxContains")
                        || (part.get("maxContains").asDouble(Double.POSITIVE_INFINITY)
                                        <= reader.get("maxContains").asDouble()
                                && new Sameness(comparison.budget)
                                        .same(reader.child("contains"), part.child("contains"))));
    }

    private static String tupleKeyword(Node node) {
        return node.get("items").isArray() ? "items" : "prefixItems";
    }

    private static int tupleLength(Node node) {
        return node.named(tupleKeyword(node)).size();
    }

    /** Applying unevaluatedItems to all further items is exact without other applicators, and too strict with them: safe only for a reader. */
    private static Node item(Node node, int index, boolean applyUnevaluated) {
        Node listed = node.named(tupleKeyword(node)).get(String.valueOf(index));
        if (listed != null) {
            return listed;
        }
        String rest = node.get("items").isArray() ? "additionalItems" : "items";
        return node.child(node.has(rest) || !applyUnevaluated ? rest : "unevaluatedItems");
    }
}
