package io.flotilla.itests.helm;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.List;

/** The Kubernetes objects of a rendered chart. */
record Manifest(List<JsonNode> objects) {
    static Manifest parse(String yaml) throws IOException {
        try (MappingIterator<JsonNode> documents = new YAMLMapper()
                .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                .readerFor(JsonNode.class)
                .readValues(yaml)) {
            return new Manifest(documents.readAll());
        }
    }

    List<JsonNode> all(String kind) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .toList();
    }

    JsonNode get(String kind, String name) {
        return all(kind).stream()
                .filter(object -> object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    JsonNode statefulSet() {
        return get("StatefulSet", "flotilla");
    }

    JsonNode podSpec() {
        return statefulSet().at("/spec/template/spec");
    }

    JsonNode container() {
        return podSpec().at("/containers/0");
    }

    /** Returns a file of the ConfigMap. */
    String file(String name) {
        return all("ConfigMap").get(0).get("data").get(name).asText();
    }

    /** Returns the element of a list that has this name. */
    static JsonNode named(JsonNode list, String name) {
        return list.valueStream()
                .filter(element -> element.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + name + " in " + list));
    }
}
