package io.flotilla.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.cli.CommandFixture;
import io.flotilla.cli.Flotilla;
import io.flotilla.console.Console;
import io.flotilla.console.ConsoleSettings;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A console in a cluster of two brokers, and browsers at several loopback addresses, which only Linux has by default. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs loopback addresses other than 127.0.0.1")
@Tag("ci")
class ConsoleAddressTest extends CommandFixture {
    private static final String ALLOWED = "127.0.0.2";
    private static final String DENIED = "127.0.0.5";

    @TempDir
    Path dir;

    private final List<Broker> brokers = new ArrayList<>();
    private String bootstrap;
    private Console console;
    private String cookie = "";

    @BeforeEach
    void start() throws Exception {
        List<String> inner = List.of(FreePorts.address(), FreePorts.address());
        bootstrap = inner.get(0);
        for (int id = 1; id <= 2; id++) {
            Map<String, String> properties = new HashMap<>();
            properties.put("node.id", String.valueOf(id));
            properties.put("log.dirs", dir.resolve("data-" + id).toString());
            properties.put("audit.log.file", dir.resolve("audit-" + id).toString());
            properties.put("metrics.listener", "127.0.0.1:0");
            properties.put("console.listener", "127.0.0.1:0");
            properties.put("controller.quorum.voters", "1@" + inner.get(0) + ",2@" + inner.get(1));
            properties.put(
                    "listeners", "PLAINTEXT://" + inner.get(id - 1) + ",SASL_PLAINTEXT://" + FreePorts.address());
            properties.put("inter.broker.secret", "known-to-the-brokers-only");
            properties.put("sasl.enabled.mechanisms", "PLAIN");
            properties.put(
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required user_bob=right;");
            properties.put("authorizer.class.name", AuthorizerProperties.STANDARD);
            properties.put("super.users", "User:ANONYMOUS");
            properties.put("controlled.shutdown.enable", "false");
            BrokerConfig config = BrokerConfig.of(properties);
            brokers.add(Broker.start(config));
            if (id == 1) {
                console = Console.start(
                        ConsoleSettings.of(config).orElseThrow(),
                        brokers.get(0).memory(),
                        (browser, user) -> new BrowserRelay(brokers.get(0), browser, user));
            }
        }
        for (Broker broker : brokers) {
            broker.ready().get(60, TimeUnit.SECONDS);
            Await.until("ranges are allowed", () -> broker.image().features().formatVersion() >= 4);
        }
    }

    @AfterEach
    void stop() {
        console.close();
        brokers.forEach(Broker::shutdown);
    }

    @Test
    void everyBrokerSeesTheAddressOfEachRequestOfASession() {
        admin("", "topic create t --partitions 2 --replication-factor 1");
        admin("first-record", "produce t --partition 0");
        admin("second-record", "produce t --partition 1");
        admin("", "acl create --user bob --operation read --topic t --host 127.0.0.2/31");
        admin("", "acl create --user bob --operation describe --topic t --host 127.0.0.4/30");
        admin("", "topic create hidden --partitions 1");
        admin("", "acl create --user bob --operation describe --topic hidden --host " + ALLOWED);
        Await.until(
                "all have the ACLs",
                () -> brokers.stream()
                        .allMatch(broker -> broker.image().acls().all().size() == 3));

        String csrf = "&csrf=" + find("name=\"csrf\" value=\"([^\"]+)", browse(ALLOWED, "GET /login", ""));
        assertThat(browse(DENIED, "POST /login", "user=bob&password=wrong" + csrf))
                .contains("password is wrong");
        awaitAudit(1, "login_failed");
        cookie = find("(?i)set-cookie: ([^;]+)", browse(ALLOWED, "POST /login", "user=bob&password=right" + csrf));

        Await.until(
                "both records show",
                () -> Stream.of("first-record", "second-record")
                        .allMatch(browse(ALLOWED, "GET /topics/t/records", "")::contains));
        Await.until("both topics show", () -> browse(ALLOWED, "GET /topics", "").contains("/topics/hidden"));

        assertThat(browse(DENIED, "GET /topics", "")).contains("/topics/t").doesNotContain("/topics/hidden");
        for (int partition = 0; partition < 2; partition++) {
            // The list checks the right itself, so only a single record's page asks the partition's leader.
            for (String page : List.of("?partition=" + partition, "/" + partition + "/0")) {
                assertThat(browse(DENIED, "GET /topics/t/records" + page, ""))
                        .doesNotContain("first-record", "second-record");
            }
        }
        awaitAudit(1, "\"READ\"");
        awaitAudit(2, "\"READ\"");
    }

    private void admin(String input, String command) {
        String[] arguments = (command + " --bootstrap " + bootstrap).split(" ", -1);
        assertThat(Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, arguments))
                .as(this::err)
                .isZero();
    }

    private void awaitAudit(int broker, String event) {
        Await.until("broker " + broker + " records " + event, () -> {
            try (Stream<String> lines = Files.lines(dir.resolve("audit-" + broker))) {
                return lines.anyMatch(line -> line.contains(event) && line.contains("\"address\":\"" + DENIED + "\""));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Returns the whole response. Each request also claims the allowed address in the headers of proxies. */
    private String browse(String from, String request, String form) {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), console.port(), InetAddress.getByName(from), 0)) {
            socket.setSoTimeout(60_000);
            String text = String.join(
                    "\r\n",
                    request + " HTTP/1.1",
                    "Host: localhost",
                    "Connection: close",
                    "Cookie: " + cookie,
                    "X-Forwarded-For: " + ALLOWED,
                    "Forwarded: for=" + ALLOWED,
                    "Content-Length: " + form.length(),
                    "",
                    form);
            socket.getOutputStream().write(text.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
