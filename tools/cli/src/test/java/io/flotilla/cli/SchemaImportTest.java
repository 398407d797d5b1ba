package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a stand-in for a registry that holds schemas which Flotilla cannot take. */
@Tag("ci")
class SchemaImportTest {
    /** The responses for each subject's only version. */
    private final Map<String, String> versions = new ConcurrentHashMap<>(Map.of(
            "broken", "{'version':1,'id':10,'schema':'{'}",
            "custom", "{'version':1,'id':11,'schemaType':'XML','schema':'<a/>'}",
            "deleted", "{'version':1,'id':12,'schema':'{'}",
            "dependent",
                    "{'version':1,'id':13,'schema':'[]','references':[{'name':'B','subject':'broken','version':1}]}",
            "huge", "{'version':1,'id':14,'schema':'[" + " ".repeat(3 << 20) + "]'}",
            ":.other:broken", "{'version':1,'id':40,'schema':'{'}",
            "valid", "{'version':1,'id':2,'schema':'[]'}"));

    private void answer(HttpExchange exchange) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/", -1);
        boolean hasMode = exchange.getRequestURI().getPath().equals("/mode/valid");
        String body = hasMode
                ? "{'mode':'READONLY'}"
                : switch (path.length) {
                    case 4 ->
                        exchange.getRequestURI().toString().endsWith("deleted/versions?deleted=false") ? "[]" : "[1]";
                    case 5 -> versions.get(path[2]);
                    default -> "['" + String.join("','", versions.keySet()) + "']";
                };
        exchange.sendResponseHeaders(hasMode || path[1].equals("subjects") ? 200 : 404, 0);
        exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
        exchange.close();
    }

    private static String run(int exitCode, String input, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, line.split(" "));
        assertThat(code).as(out.toString(UTF_8)).isEqualTo(exitCode);
        return out.toString(UTF_8);
    }

    @Test
    void listsWhatItSkipsAndReservesTheIds(@TempDir Path dir) throws Exception {
        String address = "127.0.0.1:" + FreePorts.one();
        String target = " --registry http://" + address;
        ConsoleFixture cluster = new ConsoleFixture(dir, false, Map.of("schema.registry.listener", address));
        HttpServer source = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        source.createContext("/", this::answer);
        source.start();
        try (cluster) {
            String command = "schema import --from http://127.0.0.1:"
                    + source.getAddress().getPort() + target;
            assertThat(run(1, "", command))
                    .contains(
                            "Imported 1 version ",
                            "soft-deleted: 0",
                            "Skipped 6 versions",
                            "warning: valid is read-only at the source",
                            "version 1 of custom (id 11)",
                            "mode is READWRITE");
            assertThat(run(0, "\"int\"", "schema register new -" + target)).contains("id 15");
            assertThat(run(0, "\"int\"", "schema register :.other:new -" + target))
                    .contains("id 41");

            versions.put("huge", "{'version':1,'id':14,'schema':'[ ]'}");
            assertThat(run(1, "", command + " --json"))
                    .contains("\"copied\": 1", "\"id\": 13")
                    .doesNotContain("huge");

            versions.put("late", "{'version':1,'id':15,'schema':'{'}");
            assertThat(run(1, "", command)).contains("id 15: it names another schema");
        } finally {
            source.stop(0);
        }
    }
}
