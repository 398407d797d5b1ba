package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One pod of the StatefulSet, with its references to fields, Secrets and volumes resolved as a kubelet would.
 *
 * @param secrets the data of each Secret, by name
 */
record Pod(Manifest manifest, Map<String, Map<String, String>> secrets, int id, String address) {
    String name() {
        return "flotilla-" + id;
    }

    String zone() {
        return "zone-" + id % 3;
    }

    String nodeAddress() {
        return "10.0.1." + (id + 1);
    }

    /** Returns the number of one of the container's named ports. */
    int port(JsonNode name) {
        return Manifest.named(manifest.container().get("ports"), name.asText())
                .get("containerPort")
                .asInt();
    }

    boolean isSelectedBy(JsonNode service) {
        JsonNode labels = manifest.statefulSet().at("/spec/template/metadata/labels");
        return service.at("/spec/selector")
                .propertyStream()
                .allMatch(label -> label.getKey().equals("statefulset.kubernetes.io/pod-name")
                        ? label.getValue().asText().equals(name())
                        : label.getValue().equals(labels.get(label.getKey())));
    }

    Map<String, String> environment() {
        Map<String, String> variables = new LinkedHashMap<>();
        for (JsonNode variable : manifest.container().get("env")) {
            String name = variable.get("name").asText();
            JsonNode secret = variable.at("/valueFrom/secretKeyRef");
            if (variable.has("value")) {
                variables.put(name, expand(variable.get("value").textValue(), variables));
            } else if (secret.isMissingNode()) {
                variables.put(name, field(variable.get("valueFrom")));
            } else {
                Map<String, String> data = secrets.get(secret.get("name").asText());
                String key = secret.get("key").asText();
                if (data.containsKey(key) || !secret.path("optional").asBoolean()) {
                    assertThat(data).containsKey(key);
                    variables.put(name, data.get(key));
                }
            }
        }
        return variables;
    }

    private static String expand(String value, Map<String, String> earlier) {
        String expanded = value;
        for (Map.Entry<String, String> variable : earlier.entrySet()) {
            expanded = expanded.replace("$(" + variable.getKey() + ")", variable.getValue());
        }
        return expanded;
    }

    private String field(JsonNode source) {
        return switch (source.at("/fieldRef/fieldPath").asText()) {
            case "metadata.name" -> name();
            case "metadata.labels['topology.kubernetes.io/zone']" -> zone();
            case "metadata.labels['controller-revision-hash']" ->
                manifest.statefulSet()
                        .at("/metadata/annotations/flotilla.io~1rollout")
                        .asText();
            case "status.hostIP" -> nodeAddress();
            default -> throw new AssertionError("unknown source " + source);
        };
    }

    /** Fills the pod's volumes, and returns its mounts as {@code container.sh} takes them. */
    List<String> mount(Path volumes, Path claims) throws IOException {
        List<String> mounts = new ArrayList<>();
        for (JsonNode mount : manifest.container().get("volumeMounts")) {
            Path source = volume(mount.get("name").asText(), volumes, claims);
            mounts.add(Files.createDirectories(source) + ":"
                    + mount.get("mountPath").asText()
                    + (mount.path("readOnly").asBoolean() ? ":ro" : ":rw"));
        }
        return mounts;
    }

    private Path volume(String name, Path volumes, Path claims) throws IOException {
        JsonNode claimTemplate = manifest.statefulSet().at("/spec/volumeClaimTemplates/0");
        if (name.equals(claimTemplate.at("/metadata/name").asText())) {
            return claims.resolve(name + "-" + name());
        }
        JsonNode volume = Manifest.named(manifest.podSpec().get("volumes"), name);
        if (volume.has("persistentVolumeClaim")) {
            return claims.resolve(volume.at("/persistentVolumeClaim/claimName").asText());
        }
        Path directory = Files.createDirectories(volumes.resolve(name));
        for (Map.Entry<String, String> file : files(volume).entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        return directory;
    }

    private Map<String, String> files(JsonNode volume) {
        if (volume.has("secret")) {
            return secrets.get(volume.at("/secret/secretName").asText());
        }
        Map<String, String> files = new LinkedHashMap<>();
        if (volume.has("configMap")) {
            manifest.get("ConfigMap", volume.at("/configMap/name").asText())
                    .get("data")
                    .forEachEntry((name, text) -> files.put(name, text.asText()));
        }
        volume.at("/downwardAPI/items")
                .forEach(item -> files.put(item.get("path").asText(), field(item)));
        return files;
    }
}
