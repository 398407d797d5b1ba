package io.flotilla.cli;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.cli.server.BrowserRelay;
import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.console.Console;
import io.flotilla.console.ConsoleSettings;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One broker in this process with its console, and plain HTTP clients for it. */
final class ConsoleFixture implements AutoCloseable {
    private static final Pattern HIDDEN = Pattern.compile("type=\"hidden\" name=\"([^\"]+)\" value=\"([^\"]*)\"");
    private static final Pattern CSRF = Pattern.compile("name=\"csrf\" value=\"([^\"]+)\"");

    private final Map<String, String> properties = new HashMap<>();
    private final List<Console> consoles = new ArrayList<>();
    private final Path dir;
    private final boolean secure;
    private final Broker broker;

    /** A secure one has SASL_SSL, ACLs, the super user admin and the user alice, who has no rights. */
    ConsoleFixture(Path dir, boolean secure) throws Exception {
        this(dir, secure, Map.of());
    }

    ConsoleFixture(Path dir, boolean secure, Map<String, String> overrides) throws Exception {
        this.dir = dir;
        this.secure = secure;
        properties.put("node.id", "1");
        properties.put("log.dirs", dir.resolve("data").toString());
        properties.put("metrics.listener", "127.0.0.1:0");
        properties.put("console.listener", "127.0.0.1:0");
        properties.put("listeners", (secure ? "SASL_SSL" : "PLAINTEXT") + "://" + FreePorts.address());
        if (secure) {
            CertificateAuthority authority = CertificateAuthority.create("CN=Test CA");
            String key = authority.issue("CN=node", List.of("127.0.0.1"), 30).pem();
            properties.put(
                    "ssl.keystore.location",
                    Files.writeString(dir.resolve("node.pem"), key).toString());
            properties.put(
                    "ssl.truststore.location",
                    Files.writeString(dir.resolve("ca.pem"), authority.pem()).toString());
            properties.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
            properties.put("sasl.scram.initial.users", "admin=secret,alice=wonder");
            properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            properties.put("super.users", "User:admin");
        }
        properties.putAll(overrides);
        broker = Broker.start(BrokerConfig.of(properties));
        broker.ready().get(60, TimeUnit.SECONDS);
    }

    Broker broker() {
        return broker;
    }

    String bootstrap() {
        return properties.get("listeners");
    }

    /** Starts a console with some more properties, and returns its port. */
    int startConsole(Map<String, String> more) throws IOException {
        Map<String, String> all = new HashMap<>(properties);
        all.putAll(more);
        Console console = Console.start(
                ConsoleSettings.of(BrokerConfig.of(all)).orElseThrow(),
                broker.memory(),
                (browser, user) -> new BrowserRelay(broker, browser, user));
        consoles.add(console);
        return console.port();
    }

    /** Returns a client with cookies of its own, which follows no redirects. */
    Visitor visitor(int port) throws IOException {
        HttpClient.Builder http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).cookieHandler(new CookieManager());
        if (secure) {
            http.sslContext(ClientKeys.load(
                            Map.of(
                                    "ssl.truststore.location",
                                    dir.resolve("ca.pem").toString()),
                            warning -> {})
                    .context());
        }
        return new Visitor(http.build(), (secure ? "https" : "http") + "://127.0.0.1:" + port);
    }

    record Visitor(HttpClient http, String origin) {
        HttpResponse<String> get(String path, String... headers) {
            return send(request(path, headers));
        }

        /** Sends exactly this form. */
        HttpResponse<String> post(String path, String form, String... headers) {
            return send(request(path, headers).POST(HttpRequest.BodyPublishers.ofString(form)));
        }

        /** Sends a form as a page would, with its token. */
        HttpResponse<String> submit(String path, String form) {
            return post(path, form + "&csrf=" + token(path.equals("/login") ? path : "/new-topic"));
        }

        /** Confirms the preview that a page shows, as a browser would: with its hidden fields. */
        HttpResponse<String> confirm(HttpResponse<String> preview, String name) {
            String form = HIDDEN.matcher(preview.body())
                    .results()
                    .map(field -> field.group(1) + "=" + URLEncoder.encode(field.group(2), StandardCharsets.UTF_8))
                    .collect(Collectors.joining("&"));
            return post(preview.uri().getRawPath(), form + "&confirm=" + name);
        }

        String token(String page) {
            Matcher matcher = CSRF.matcher(get(page).body());
            return matcher.find() ? matcher.group(1) : "";
        }

        private HttpRequest.Builder request(String path, String... headers) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(origin + path));
            return headers.length == 0 ? request : request.headers(headers);
        }

        private HttpResponse<String> send(HttpRequest.Builder request) {
            return http.sendAsync(request.timeout(Duration.ofSeconds(60)).build(), HttpResponse.BodyHandlers.ofString())
                    .join();
        }
    }

    @Override
    public void close() {
        consoles.forEach(Console::close);
        broker.shutdown();
    }
}
