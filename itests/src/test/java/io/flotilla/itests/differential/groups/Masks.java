package io.flotilla.itests.differential.groups;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Changes of a response's JSON that leave out what no client relies on. */
final class Masks {
    private Masks() {}

    /** Leaves one list of partitions per topic, and no topic without any. Kafka's grouping depends on where a partition was refused. */
    static void byPartition(JsonNode response) {
        Map<String, ObjectNode> merged = new LinkedHashMap<>();
        for (JsonNode topic : response.path("topics")) {
            ObjectNode first = merged.putIfAbsent(
                    topic.path("name").asText() + topic.path("topicId").asText(), (ObjectNode) topic);
            if (first != null) {
                first.withArray("partitions").addAll((ArrayNode) topic.get("partitions"));
            }
        }
        merged.values().removeIf(topic -> topic.path("partitions").isEmpty());
        ((ObjectNode) response).putArray("topics").addAll(merged.values());
    }

    /** Removes fields that depend on which member got which partition. */
    static Consumer<JsonNode> without(String... fields) {
        return response -> {
            for (String field : fields) {
                response.findParents(field).forEach(parent -> ((ObjectNode) parent).remove(field));
            }
        };
    }

    /** Share responses say 0 for "no leader epoch", which is earlier than Flotilla's first. */
    static void defaultEpochs(JsonNode response) {
        for (JsonNode parent : response.findParents("leaderEpoch")) {
            if (parent.get("leaderEpoch").isTextual()) {
                ((ObjectNode) parent).put("leaderEpoch", 0);
            }
        }
    }

    /** Replaces each list of partition numbers by its length. */
    static void counted(JsonNode response) {
        response.findParents("partitions")
                .forEach(parent -> ((ObjectNode) parent)
                        .put("partitions", parent.get("partitions").size()));
    }

    /** Moves what the members of each described group hold in these fields to the group, which leaves out who holds what. */
    static Consumer<JsonNode> pooled(String... fields) {
        return response -> {
            for (JsonNode group : response.path("groups")) {
                for (String field : group.path("members").size() > 1 ? fields : new String[0]) {
                    SortedSet<String> pool = new TreeSet<>();
                    group.get("members").forEach(member -> pool.addAll(held(((ObjectNode) member).remove(field))));
                    pool.forEach(((ObjectNode) group).putArray(field)::add);
                }
            }
        };
    }

    private static List<String> held(JsonNode assignment) {
        List<String> held = new ArrayList<>();
        for (JsonNode part : assignment.findParents("partitions")) {
            String name =
                    part.path("topicName").asText() + part.path("subtopologyId").asText();
            part.get("partitions").forEach(number -> held.add(name + " " + number));
        }
        return held;
    }
}
