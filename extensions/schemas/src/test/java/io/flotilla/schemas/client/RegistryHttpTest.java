package io.flotilla.schemas.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client against a stand-in for an outside registry that misbehaves. */
class RegistryHttpTest {
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    private String serve(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI().toString());
            handler.handle(exchange);
        });
        server.start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private String serve(int status, String body) throws IOException {
        return serve(exchange -> {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
    }

    private static RegistryClient client(String... urls) {
        return new RegistryClient(new RegistryHttp(List.of(urls), null, Duration.ofSeconds(60))
                .with(Map.of("Authorization", "Bearer t")));
    }

    private static RecordDecoder.Result decode(RecordDecoder decoder, int id) {
        return decoder.decode("t-value", ByteBuffer.wrap(new SchemaId.Id(id).frame(new byte[] {2})), null);
    }

    @Test
    void followsNoRedirect() throws IOException {
        String other = serve(200, "[]");
        String url = serve(exchange -> {
            exchange.getResponseHeaders().add("Location", other + "/elsewhere");
            exchange.sendResponseHeaders(307, -1);
        });

        assertThatThrownBy(() -> client(url).subjects(false)).hasMessageContaining("redirects");
        assertThat(requests).hasSize(1);
    }

    @Test
    void refusesAResponseThatIsTooLargeOrNotJson() throws IOException {
        String large = serve(200, " ".repeat(RegistryHttp.MAX_RESPONSE_BYTES + 1));
        String page = serve(200, "<html>");

        assertThatThrownBy(() -> client(large).subjects(false)).hasMessageContaining("exceeds 16 MiB");
        assertThatThrownBy(() -> client(page).subjects(false)).hasMessageContaining("is not JSON");
    }

    @Test
    void givesUpOnABodyThatNeverEnds() throws IOException {
        String url = serve(exchange -> exchange.sendResponseHeaders(200, 0));
        Transport transport = new RegistryHttp(List.of(url), null, Duration.ofMillis(200)).with(Map.of());

        assertThatThrownBy(() -> transport.send("GET", "/subjects", null))
                .hasMessageContaining("did not answer in time");
    }

    @Test
    void readsFromTheNextAddressButNeverRepeatsAChange() throws IOException {
        String broken = serve(exchange -> exchange.close());
        String sound = serve(200, "[\"a\"]");

        assertThat(client(broken, sound).subjects(false)).containsExactly("a");
        assertThatThrownBy(() -> client(broken, sound).delete("a", null, false)).hasMessageContaining(broken);
    }

    @Test
    void remembersMissesAndOutages() throws IOException {
        RecordDecoder missing = new RecordDecoder(client(serve(404, "{}")), SchemaLimits.DEFAULT);
        RecordDecoder down = new RecordDecoder(client(serve(503, "{\"message\":\"loading\"}")), SchemaLimits.DEFAULT);
        assertThat(decode(missing, 7).problem()).contains("does not have");
        assertThat(decode(down, 7).problem()).isEqualTo("loading");
        requests.clear();

        assertThat(decode(missing, 7).problem()).contains("does not have");
        assertThat(decode(down, 8).problem()).isEqualTo("loading");
        assertThat(decode(down, 0)).as("a small number in eight bytes").isNull();
        assertThat(requests).isEmpty();
    }

    @Test
    void givesReasonsAsSentences() {
        String body = """
                {"messages": ["{errorType:'X', description:'Field 'a' is new', additionalInfo:'a'}", "{oldSchemaVersion: 2}", "{oldSchema: '1'}", "other"]}""";
        RegistryClient registry = new RegistryClient((method, target, json) -> new Transport.Reply(200, body));

        assertThat(registry.check("s", new SchemaText(SchemaType.AVRO, "1", List.of()), false)
                        .reasons())
                .containsExactly("Field 'a' is new", "The old schema is version 2", "other");
    }

    @Test
    void endsACycleOfReferences() {
        String body = """
                {"id": 1, "version": 1, "schema": "\\"int\\"", "references": [{"name": "a", "subject": "a", "version": 1}]}""";
        RegistryClient registry = new RegistryClient((method, target, json) -> new Transport.Reply(200, body));

        assertThat(decode(new RecordDecoder(registry, SchemaLimits.DEFAULT), 1).problem())
                .contains("refers to itself");
    }

    @Test
    void keepsCredentialsOutOfUrlsAndMessages() {
        RegistryUrls urls = RegistryUrls.parse("https://ann:p%40ss@a.test/path/, http://b.test:8081");

        assertThat(urls).hasToString("https://a.test/path,http://b.test:8081");
        assertThat(urls.authorization()).isEqualTo(RegistryUrls.basic("ann:p@ss"));
        assertThatThrownBy(() -> RegistryUrls.parse("ann:secret@a.test"))
                .hasMessageContaining("expected a URL")
                .hasMessageNotContaining("secret");
    }
}
