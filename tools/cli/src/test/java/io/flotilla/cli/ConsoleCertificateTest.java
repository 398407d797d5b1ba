package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users log in with certificates, and get only what their ACLs allow. The broker's own certificate names a super user. */
@Tag("full")
class ConsoleCertificateTest {
    private static final Pattern LINK = Pattern.compile("<a [^>]*href=\"(/[^\"#]*)");
    private static final Pattern ACTION = Pattern.compile("method=\"post\" action=\"([^\"?]*)");
    private static final int MAX_PAGES = 80;

    private static Path dir;
    private static CertificateAuthority authority;
    private static ConsoleFixture fixture;
    private static String registry;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        dir = temporary;
        authority = CertificateAuthority.create("CN=Test CA");
        Map<String, String> properties = new HashMap<>(keys("CN=node"));
        StringBuilder client = new StringBuilder("security.protocol=SSL\n");
        properties.forEach((name, value) -> client.append(name + "=" + value + "\n"));
        Files.writeString(dir.resolve("client.properties"), client);
        properties.put("listeners", "SSL://" + FreePorts.address());
        registry = FreePorts.address();
        properties.put("schema.registry.listener", registry);
        properties.put("ssl.client.auth", "required");
        properties.put("ssl.principal.mapping.rules", "RULE:^CN=([a-z]+)$/$1/");
        properties.put("authorizer.class.name", AuthorizerProperties.STANDARD);
        properties.put("super.users", "User:node;User:admin");
        properties.put("audit.log.file", dir.resolve("audit").toString());
        properties.put("offsets.topic.num.partitions", "1");
        properties.put("group.initial.rebalance.delay.ms", "0");
        properties.put("console.certificate.login", "true");
        fixture = new ConsoleFixture(dir, false, properties);
        port = fixture.startConsole(Map.of());

        command("topic create orders --partitions 1");
        command("topic create payroll --partitions 1");
        command("produce orders");
        command("acl create --user reader --operation read --topic orders --group shop --host 127.0.0.1");
        Visitor admin = loggedIn("admin");
        for (String subject : List.of("orders-value", "payroll-value")) {
            String form = "type=AVRO&schema=%22string%22&subject=" + subject;
            Await.until(
                    "the registry is ready",
                    () -> admin.submit("/schemas", form).statusCode() == 303);
        }
        command("consume orders --group shop --from-beginning --max-messages 1");
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void aConsumerBrowsesEverythingOfferedWithoutADenial() throws IOException {
        Map<String, String> pages = crawl(loggedIn("reader"));

        assertThat(denials("reader")).isEmpty();
        assertThat(pages).containsKeys("/topics/orders/records", "/group?id=shop", "/schema?subject=orders-value");
        assertThat(pages.keySet())
                .noneMatch(link -> link.matches(".*(new|delete|manage|payroll|/settings|/partitions/).*"));
        assertThat(String.join("", pages.values())).doesNotContain("payroll", "href=\"/users\"", "href=\"/mirrors\"");
        assertThat(ACTION.matcher(String.join("", pages.values())).results().map(form -> form.group(1)))
                .containsOnly("/logout");
    }

    @Test
    void aUserWithRightsIsOfferedTheActions() throws IOException {
        Visitor admin = loggedIn("admin");

        assertThat(admin.get("/topics").body()).contains("/new-topic", "href=\"/users\"");
        assertThat(admin.get("/topics/orders").body()).contains("/manage", "/settings", "/partitions/0");
        assertThat(admin.get("/group?id=shop").body()).contains("/group/seek", "/group/delete");
        assertThat(admin.get("/schema?subject=orders-value").body()).contains("New version");
        assertThat(admin.get("/quotas").body()).contains("Set quota");
    }

    @Test
    void theBrokerDecidesAndAuditsUnderTheUsersName() throws IOException {
        Visitor guest = loggedIn("guest");

        assertThat(guest.submit("/topics/payroll/delete", "confirm=payroll").statusCode())
                .isEqualTo(403);
        assertThat(guest.get("/schema?subject=payroll-value").statusCode()).isEqualTo(403);
        assertThat(fixture.broker().image().topic("payroll")).isNotNull();
        Await.until("the denials are recorded", () -> denials("guest").size() >= 2);
    }

    @Test
    void aCertificateAloneOrACookieAloneDoesNothing() throws IOException {
        Visitor admin = visitor("CN=admin");
        String delete = "/topics/payroll/delete";
        assertThat(location(admin.post(delete, "confirm=payroll"))).isEqualTo("/login");
        assertThat(admin.post("/login", "csrf=" + admin.token("/login"), "Origin", "https://other.example")
                        .statusCode())
                .isEqualTo(403);

        String cookie =
                admin.submit("/login", "").headers().firstValue("set-cookie").orElseThrow();
        assertThat(admin.post(delete, "confirm=payroll").statusCode()).isEqualTo(403);
        assertThat(location(visitor("CN=guest").get("/", "Cookie", cookie.split(";", 2)[0])))
                .isEqualTo("/login");
        assertThat(visitor("CN=No Rule").get("/login").body()).contains("ssl.principal.mapping.rules");
        assertThat(fixture.broker().image().topic("payroll")).isNotNull();
    }

    @Test
    void aClientCannotNameAnotherUserToTheRegistry() throws IOException {
        Visitor reader = new Visitor(visitor("CN=reader").http(), "https://" + registry);

        assertThat(reader.get("/subjects", "flotilla-relayed-user", "guess admin")
                        .body())
                .contains("orders")
                .doesNotContain("payroll");
    }

    /** Follows every link, and loads each page twice, as its live update does. Also opens the sections that a bookmark may name. */
    private static Map<String, String> crawl(Visitor visitor) {
        Map<String, String> pages = new TreeMap<>();
        Deque<String> todo =
                new ArrayDeque<>(List.of("/", "/users", "/acls", "/quotas", "/mirrors", "/brokers", "/backups"));
        Set<String> seen = new HashSet<>(todo);
        while (!todo.isEmpty() && pages.size() < MAX_PAGES) {
            String link = todo.remove();
            String html = visitor.get(link).body();
            visitor.get(link, "X-Console", "1");
            pages.put(link, link.matches("/(users|acls|quotas|mirrors)") ? "" : html);
            LINK.matcher(html)
                    .results()
                    .map(found -> found.group(1).replace("&amp;", "&"))
                    .filter(found -> seen.add(found.replaceAll("=[^&]*", "")))
                    .forEach(todo::add);
        }
        assertThat(todo).isEmpty();
        return pages;
    }

    /** A later change shows that the audit log has caught up. */
    private static List<String> denials(String user) {
        String marker = "marker" + System.nanoTime();
        command("acl create --user " + marker + " --operation describe --topic orders");
        Await.until("the audit log has caught up", () -> audit().stream().anyMatch(line -> line.contains(marker)));
        return audit().stream()
                .filter(line -> line.contains("\"denied\"") && line.contains("User:" + user))
                .toList();
    }

    private static List<String> audit() {
        try {
            return Files.readAllLines(dir.resolve("audit"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Visitor loggedIn(String user) throws IOException {
        Visitor visitor = visitor("CN=" + user);
        HttpResponse<String> login = visitor.submit("/login", "");
        assertThat(location(login)).as(login.body()).isEqualTo("/");
        return visitor;
    }

    private static Visitor visitor(String subject) throws IOException {
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(new CookieManager())
                .sslContext(ClientKeys.load(keys(subject), warning -> {}).context())
                .build();
        return new Visitor(http, "https://127.0.0.1:" + port);
    }

    private static Map<String, String> keys(String subject) throws IOException {
        Path key = Files.createTempFile(dir, "key", ".pem");
        Files.writeString(
                key, authority.issue(subject, List.of("127.0.0.1"), 30).pem());
        Path trusted = Files.writeString(Files.createTempFile(dir, "ca", ".pem"), authority.pem());
        return Map.of("ssl.keystore.location", key.toString(), "ssl.truststore.location", trusted.toString());
    }

    private static void command(String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        String whole = line + " -b " + fixture.bootstrap() + " --command-config " + dir.resolve("client.properties");
        int code = Flotilla.run(new ByteArrayInputStream("anchor".getBytes(UTF_8)), said, said, whole.split(" ", -1));
        assertThat(code).as(said.toString(UTF_8)).isZero();
    }

    private static String location(HttpResponse<String> response) {
        return response.headers().firstValue("location").orElse("none");
    }
}
