package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.net.tls.KeySource;
import io.flotilla.broker.net.tls.KeyStores;
import io.flotilla.broker.net.tls.StorePassword;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/** Keeps the console open: logs in at every broker, and loads one page after another. None may fail with status 500, and each must load. */
public final class ConsoleLoad implements Load {
    public static final int PORT = 9744;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern TOKEN = Pattern.compile("name=\"csrf\" value=\"([^\"]+)\"");
    private static final List<String> PAGES = List.of(
            "/",
            "/brokers",
            "/moves",
            "/topics",
            "/topics/app-orders",
            "/topics/app-orders/partitions/0",
            "/topics/app-payments/records",
            "/topics/app-invoices/records",
            "/groups",
            "/group?id=app-share",
            "/group/topology?id=app-counts",
            "/transactions",
            "/clients",
            "/schemas",
            "/backups",
            "/users");

    private final Login admin;
    private final List<String> hosts;
    private final HttpClient http;
    private final Random random = new Random(1);
    private final Map<String, String> cookies = new HashMap<>();
    private final Set<String> loaded = new HashSet<>();
    private final AtomicLong pages = new AtomicLong();
    private final Repeater browser;

    public ConsoleLoad(Journal journal, Login admin, List<String> hosts) throws Exception {
        this.admin = admin;
        this.hosts = hosts;
        KeySource authority = new KeySource("authority", Files.readString(admin.authority()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                null,
                KeyStores.trusting(KeyStores.authorities(authority, new StorePassword("", null)))
                        .getTrustManagers(),
                null);
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .connectTimeout(TIMEOUT)
                .build();
        browser = new Repeater(journal, "console", Duration.ofSeconds(2), this::visit);
    }

    private void visit() throws InterruptedException {
        String host = hosts.get(random.nextInt(hosts.size()));
        String page = PAGES.get(random.nextInt(PAGES.size()));
        try {
            HttpResponse<String> response = send(request(host, page));
            if (response.statusCode() == 200) {
                loaded.add(page);
                pages.incrementAndGet();
            } else if (response.headers().firstValue("location").orElse("").startsWith("/login")) {
                logIn(host);
            }
        } catch (IOException expected) {
            // The broker is down or cut off.
        }
    }

    private void logIn(String host) throws IOException, InterruptedException {
        String token = TOKEN.matcher(send(request(host, "/login")).body())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String form = "csrf=%s&user=%s&password=%s"
                .formatted(URLEncoder.encode(token, StandardCharsets.UTF_8), admin.name(), admin.password());
        send(request(host, "/login")
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form)))
                .headers()
                .firstValue("set-cookie")
                .ifPresent(cookie -> cookies.put(host, cookie.substring(0, cookie.indexOf(';'))));
    }

    private HttpRequest.Builder request(String host, String page) {
        return HttpRequest.newBuilder(URI.create("https://" + host + ":" + PORT + page))
                .timeout(TIMEOUT)
                .header("Cookie", cookies.getOrDefault(host, "none="));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s", response).isNotEqualTo(500);
        return response;
    }

    @Override
    public long progress() {
        return pages.get();
    }

    @Override
    public String finish() throws InterruptedException {
        browser.stop();
        assertThat(loaded).containsAll(PAGES);
        return pages + " pages";
    }
}
