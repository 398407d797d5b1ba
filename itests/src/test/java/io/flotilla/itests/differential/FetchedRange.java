package io.flotilla.itests.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;

/** A fetch may end after any batch, so two answers for a partition are compared as far as both reach. */
final class FetchedRange {
    private FetchedRange() {}

    /** Returns the last offset of the last batch, or -1 if there is none. */
    static long lastOffset(JsonNode partition) {
        JsonNode batches = partition.path("records");
        return batches.path(batches.size() - 1).path("lastOffset").asLong(-1);
    }

    /** Returns a copy without the batches and aborted transactions that begin after the offset. Clients ignore such transactions. */
    static JsonNode upTo(JsonNode partition, long lastOffset) {
        ObjectNode copy = partition.deepCopy();
        removeAfter(copy.path("records"), "baseOffset", lastOffset);
        removeAfter(copy.path("abortedTransactions"), "firstOffset", lastOffset);
        return copy;
    }

    /** Returns a copy without the records before the log's start. Only Kafka sends those that share a batch with later ones. */
    static JsonNode withoutDeleted(JsonNode partition) {
        long start = partition.path("logStartOffset").asLong(-1);
        JsonNode copy = partition.deepCopy();
        if (copy.path("records").path(0) instanceof ObjectNode batch
                && batch.path("baseOffset").asLong() < start
                && batch.path("entries") instanceof ArrayNode entries) {
            entries.removeIf(entry -> entry.path("offset").asLong() < start);
            entries.findValues("timestamp").stream()
                    .max(Comparator.comparingLong(JsonNode::asLong))
                    .ifPresent(newest -> batch.set("maxTimestamp", newest));
        }
        return copy;
    }

    private static void removeAfter(JsonNode list, String field, long lastOffset) {
        if (list instanceof ArrayNode elements) {
            elements.removeIf(element -> element.path(field).asLong() > lastOffset);
        }
    }
}
