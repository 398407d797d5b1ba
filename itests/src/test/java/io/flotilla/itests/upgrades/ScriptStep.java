package io.flotilla.itests.upgrades;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** One command of {@code ordinary-script.sh}, with its result. */
record ScriptStep(boolean shouldWork, String command, String output, int exit) {
    private static final Pattern STEP = Pattern.compile("(?ms)^>>> (works|fails) (.*?)$(.*?)^<<< (\\d+)$");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> UNKNOWN = Set.of("NULL");

    static List<ScriptStep> parse(String transcript) {
        return STEP.matcher(transcript)
                .results()
                .map(step -> new ScriptStep(
                        step.group(1).equals("works"), step.group(2), step.group(3), Integer.parseInt(step.group(4))))
                .toList();
    }

    /** What would break a program that expects the earlier result. New fields do not, nor does a value in place of a null. */
    List<String> breaksSince(ScriptStep earlier) {
        List<String> breaks = new ArrayList<>();
        if (exit != earlier.exit) {
            breaks.add("the exit code was " + earlier.exit + " and is " + exit);
        }
        if (command.contains("--json")) {
            Map<String, Set<String>> types = types();
            earlier.types().forEach((path, before) -> {
                Set<String> after = types.get(path);
                if (after == null) {
                    breaks.add(path + " is missing");
                } else if (!before.equals(UNKNOWN) && !before.containsAll(after)) {
                    breaks.add(path + " was " + before + " and is " + after);
                }
            });
        }
        return breaks;
    }

    /** The types at each path. All elements of an array share a path, as do all documents of the output. */
    private Map<String, Set<String>> types() {
        Map<String, Set<String>> types = new TreeMap<>();
        try (JsonParser documents = JSON.createParser(output)) {
            while (documents.nextToken() != null) {
                collect("$", JSON.readTree(documents), types);
            }
        } catch (IOException e) {
            throw new AssertionError("flotilla " + command + " printed more than JSON: " + output, e);
        }
        return types;
    }

    private static void collect(String path, JsonNode node, Map<String, Set<String>> types) {
        String type = node.isIntegralNumber() ? "INTEGER" : node.getNodeType().name();
        types.computeIfAbsent(path, _ -> new TreeSet<>()).add(type);
        if (node.isArray()) {
            node.forEach(element -> collect(path + "[]", element, types));
        } else {
            node.properties().forEach(field -> collect(path + "." + field.getKey(), field.getValue(), types));
        }
    }
}
