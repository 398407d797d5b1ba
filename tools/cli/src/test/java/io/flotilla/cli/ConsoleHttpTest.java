package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.admin.Traffic;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.console.Console;
import io.flotilla.console.web.Links;
import io.flotilla.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a broker without authentication, through a plain HTTP client. */
class ConsoleHttpTest {
    private static ConsoleFixture fixture;
    private static int port;
    private static Visitor visitor;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(dir, false);
        port = fixture.startConsole(Map.of("console.allowed.hosts", "console.example"));
        visitor = fixture.visitor(port);
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static boolean exists(String topic) {
        return fixture.broker().image().topic(topic) != null;
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /** The JDK's client does not let a caller choose the Host header. */
    private static String statusOf(String head) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write((head + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8).substring(9);
        }
    }

    private static void awaitPage(String path, String text) {
        Await.until(path + " shows " + text, () -> visitor.get(path).body().contains(text));
    }

    @Test
    void aTopicIsCreatedChangedTrimmedAndDeleted() {
        assertThat(visitor.submit("/topics", "name=orders&partitions=1&settings=retention.ms%3D172800000")
                        .statusCode())
                .isEqualTo(303);
        awaitPage("/topics/orders/partitions/0", "orders-0 is led by broker 1");
        awaitPage("/topics/orders/settings", "2 days");
        visitor.submit("/topics/orders/settings", "name=retention.ms&value=3d");
        awaitPage("/topics/orders/settings", "259200000");
        visitor.submit("/topics/orders/settings", "name=retention.ms&reset=yes");
        awaitPage("/topics/orders/settings", "7 days");
        var ignored = visitor.submit("/topics/orders/settings", "name=preallocate&value=true");
        awaitPage(ignored.headers().firstValue("location").orElseThrow(), "preallocate has no effect");

        try (KafkaClient client =
                KafkaClient.connect("127.0.0.1:" + fixture.broker().address().getPort(), 30_000)) {
            Traffic before = Traffic.read(client);
            visitor.submit("/topics/orders/records", "value=one");
            Traffic.Rates rates = Traffic.read(client).since(before).orElseThrow();
            assertThat(rates.producedRecordsPerSecond()).isPositive();
            assertThat(rates.commitSeconds(0.5)).isPresent();
        }
        String trimmed = visitor.confirm(visitor.submit("/topics/orders/trim", "records=all"), "orders")
                .headers()
                .firstValue("location")
                .orElseThrow();
        assertThat(visitor.get(trimmed).body()).contains("Deleted the records of 1 offset.");
        assertThat(visitor.get(trimmed).body()).as("a reload").doesNotContain("Deleted the records");

        visitor.submit("/topics/orders/records", "value=two");
        long producedMs = System.currentTimeMillis();
        String shorter = "name=retention.ms&value=1";
        Await.until("the record is older than 1 ms", () -> System.currentTimeMillis() > producedMs + 1);
        assertThat(visitor.submit("/topics/orders/settings", shorter).body()).contains("expires about 1 of 1 records");
        assertThat(fixture.broker().image().topic("orders").configs()).doesNotContainKey("retention.ms");
        assertThat(visitor.submit("/topics/orders/settings", shorter + "&confirm=orders")
                        .statusCode())
                .isEqualTo(303);

        visitor.submit("/topics/orders/partitions", "total=2");
        awaitPage("/topics/orders", "Partition 1");
        assertThat(visitor.get("/topics?q=ORD&sort=-size").body()).contains("/topics/orders");
        assertThat(visitor.get("/topics?q=none").body()).contains("No topic matches");
        awaitPage("/", "Every broker is up");

        assertThat(visitor.submit("/topics/orders/delete", "confirm=order").statusCode())
                .isEqualTo(400);
        assertThat(exists("orders")).isTrue();
        visitor.submit("/topics/orders/delete", "confirm=orders");
        Await.until("the topic is gone", () -> !exists("orders"));
    }

    @Test
    void onlyKnownHostNamesAreAnswered() throws IOException {
        for (String host : List.of("localhost:1", "127.0.0.1:1", "[::1]:1", "Console.Example")) {
            assertThat(statusOf("GET /topics HTTP/1.1\r\nHost: " + host))
                    .as(host)
                    .isEqualTo("200");
        }
        for (String host : List.of("other.example", "localhost.other.example", "127.0.0.1.other.example", "")) {
            assertThat(statusOf("GET /topics HTTP/1.1\r\nHost: " + host))
                    .as(host)
                    .isEqualTo("421");
        }
    }

    @Test
    void aFormNeedsItsTokenAndItsOrigin() {
        String token = "&csrf=" + visitor.token("/new-topic");

        assertThat(visitor.post("/topics", "name=forged").statusCode()).isEqualTo(403);
        assertThat(visitor.post("/topics", "name=forged&csrf=guess").statusCode())
                .isEqualTo(403);
        assertThat(visitor.post("/topics", "name=forged" + token, "Origin", "http://other.example")
                        .statusCode())
                .isEqualTo(403);
        assertThat(exists("forged")).isFalse();
        assertThat(visitor.post("/topics", "name=genuine" + token, "Origin", visitor.origin())
                        .statusCode())
                .isEqualTo(303);
    }

    @Test
    void aReadOnlyConsoleRefusesEveryAction() throws IOException {
        Visitor reader = fixture.visitor(fixture.startConsole(Map.of("console.read.only", "true")));

        HttpResponse<String> response = reader.submit("/topics", "name=unwanted");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("console.read.only");
        assertThat(exists("unwanted")).isFalse();
    }

    @Test
    void textStaysTextAndOnlyOwnScriptsMayRun() {
        String markup = Links.encode("\"><script>alert(1)</script>");

        for (HttpResponse<String> response : List.of(
                visitor.get("/topics?q=" + markup + "&sort=" + markup),
                visitor.get("/topics?page=" + markup),
                visitor.get("/topics/" + markup),
                visitor.submit("/topics", "name=a&settings=" + markup))) {
            assertThat(response.body()).contains("alert(1)").doesNotContain("<script>");
            assertThat(response.headers().firstValue("content-security-policy").orElseThrow())
                    .contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'");
        }
    }

    @Test
    void assetsAreServedAndNothingElseFromTheClassPath() {
        HttpResponse<String> charts = visitor.get("/assets/uPlot.iife.min.js");
        String tag = charts.headers().firstValue("etag").orElseThrow();

        assertThat(charts.body()).contains("uPlot");
        assertThat(visitor.get("/assets/uPlot.iife.min.js", "If-None-Match", tag)
                        .statusCode())
                .isEqualTo(304);
        assertThat(visitor.get("/assets/../Console.class").statusCode()).isEqualTo(404);
    }

    @Test
    void malformedAndOversizedRequestsAreRefused() throws IOException {
        String host = " HTTP/1.1\r\nHost: localhost";

        assertThat(statusOf("GET /topics?q=%zz" + host)).isEqualTo("400");
        assertThat(statusOf("DELETE /topics" + host)).isEqualTo("405");
        assertThat(statusOf("POST /topics" + host + "\r\nContent-Length: " + (Console.HTTP.maxBodyBytes() + 1)))
                .isEqualTo("413");
    }

    @Test
    void stalledConnectionsMakeWayForNewOnes() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            while (stalled.size() <= Console.HTTP.maxConnections()) {
                stalled.add(connect());
            }

            assertThat(statusOf("GET /topics HTTP/1.1\r\nHost: localhost")).isEqualTo("200");
            assertThat(stalled.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }
}
