package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;

/** The REST API of one broker's schema registry, on loopback. It never retries. */
public record RegistryAt(int port) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public record Reply(int status, JsonNode body) {
        public JsonNode orFail() {
            assertThat(status).as("%s", body).isEqualTo(200);
            return body;
        }
    }

    /** The value of {@code schema.registry.listener}. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    public Reply send(String method, String path, Map<String, String> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address() + path))
                .timeout(Await.SOON)
                .header("Content-Type", "application/json")
                .method(
                        method,
                        HttpRequest.BodyPublishers.ofString(body.isEmpty() ? "" : JSON.writeValueAsString(body)))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        return new Reply(response.statusCode(), JSON.readTree(response.body()));
    }

    public Reply get(String path) throws IOException, InterruptedException {
        return send("GET", path, Map.of());
    }

    /** Registers the {@link #schema} of this name. */
    public Reply register(String subject, String name) throws IOException, InterruptedException {
        return send("POST", "/subjects/" + subject + "/versions", Map.of("schema", schema(name)));
    }

    /** Deletes softly, then permanently. */
    public Reply delete(String subject) throws IOException, InterruptedException {
        send("DELETE", "/subjects/" + subject, Map.of());
        return send("DELETE", "/subjects/" + subject + "?permanent=true", Map.of());
    }

    /** An Avro record without fields, as the registry prints it. */
    public static String schema(String name) {
        return "{\"type\":\"record\",\"name\":\"" + name + "\",\"fields\":[]}";
    }
}
