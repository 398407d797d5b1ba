package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.flotilla.client.FakeKafka;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a command chooses its cluster: profiles, {@code --dir}, and hints for wrong addresses and properties. */
class ProfileTest extends CommandFixture {
    private static final String LOGIN = """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="hunter2";
            """;

    private final Map<String, String> variables = new HashMap<>();
    private final FakeKafka first = new FakeKafka().topic("first", 1);
    private final FakeKafka second = new FakeKafka().topic("second", 1);

    @TempDir
    private Path home;

    ProfileTest() throws IOException {}

    @BeforeEach
    void setHome() {
        variables.put("HOME", home.toString());
    }

    @AfterEach
    void stop() throws IOException {
        first.close();
        second.close();
    }

    private int run(String command) {
        out.reset();
        err.reset();
        return Flotilla.run(variables, InputStream.nullInputStream(), out, err, false, false, command.split(" "));
    }

    private String output(String command) {
        assertThat(run(command)).as(this::err).isZero();
        return out().strip();
    }

    private Path file(String text) throws IOException {
        return Files.writeString(home.resolve("client.properties"), text);
    }

    @Test
    void theOptionWinsOverTheVariableAndThatOverTheSelection() {
        output("profile create a -b " + first.bootstrap());
        output("profile create b -b " + second.bootstrap());
        output("profile use a");
        assertThat(output("topic list")).isEqualTo("first");
        variables.put("FLOTILLA_PROFILE", "b");
        assertThat(output("topic list")).isEqualTo("second");
        assertThat(output("topic list --profile a")).isEqualTo("first");
        assertThat(output("profile list")).containsPattern("a +no +127").containsPattern("b +yes +127");

        output("profile delete b");
        assertThat(run("topic list")).isEqualTo(2);
        assertThat(err()).contains("there is no profile b");
    }

    @Test
    void aChangeNamesTheClusterThatAProfileOrAVariableChose() throws IOException {
        String using = "Using the cluster at " + first.bootstrap() + ", from ";
        output("profile create a -b " + first.bootstrap());
        output("profile use a");
        assertThat(errors("topic delete absent")).containsOnlyOnce(using + "the profile a");
        assertThat(errors("topic list")).isEmpty();
        assertThat(errors("topic trim first --dry-run")).doesNotContain("Using");
        assertThat(errors("topic delete absent -b " + second.bootstrap())).doesNotContain("Using");

        variables.put("FLOTILLA_BOOTSTRAP", first.bootstrap());
        assertThat(errors("topic delete absent")).contains(using + "FLOTILLA_BOOTSTRAP");
        Path file = file("bootstrap.servers=" + first.bootstrap());
        assertThat(errors("topic delete absent --command-config " + file)).doesNotContain("Using");
        variables.put("FLOTILLA_COMMAND_CONFIG", file.toString());
        assertThat(errors("topic delete absent")).contains(using + "FLOTILLA_COMMAND_CONFIG");

        variables.put("FLOTILLA_REGISTRY", "http://" + second.bootstrap());
        second.close();
        assertThat(errors("schema mode --set readonly"))
                .contains("Using the schema registry at http://" + second.bootstrap() + ", from FLOTILLA_REGISTRY");
        assertThat(errors("schema mode")).doesNotContain("Using");
    }

    @Test
    void hintsRepeatTheOptionsThatChoseTheCluster() {
        String apply = "apply absent.yaml";
        assertThat(errors(apply + " -b " + second.bootstrap())).contains("`flotilla export`");
        output("profile create a -b " + first.bootstrap());
        assertThat(errors(apply + " --profile a")).contains("`flotilla export --profile a`");

        output("profile use a");
        assertThat(errors(apply)).contains("`flotilla export`");
        assertThat(errors(apply + " -b " + second.bootstrap()))
                .contains("`flotilla export --bootstrap " + second.bootstrap() + "`");
        assertThat(errors("topic list --profile b")).contains("`flotilla profile list`");
        assertThat(errors("schema delete nope --version 0 --registry http://bob:s3cret@127.0.0.1:1"))
                .contains("--registry http://127.0.0.1:1")
                .doesNotContain("s3cret");
        run("cluster --dir " + home + "/it's status");
        assertThat(out()).contains("flotilla cluster start --dir '" + home + "/it'\\''s'");
    }

    private String errors(String command) {
        run(command);
        return err();
    }

    /** The fake broker offers no login, so a command that tried the profile's would fail. */
    @Test
    void anotherAddressWinsAndGetsNoCredentials() throws IOException {
        output("profile create a -b " + first.bootstrap() + " --command-config " + file(LOGIN));
        output("profile use a");
        assertThat(run("topic list")).as(this::err).isEqualTo(1);
        assertThat(err()).contains("Sasl");

        assertThat(output("topic list -b " + second.bootstrap())).isEqualTo("second");
        assertThat(output("topic list --command-config " + file("bootstrap.servers=" + second.bootstrap())))
                .isEqualTo("second");
        variables.put("FLOTILLA_BOOTSTRAP", second.bootstrap());
        assertThat(output("topic list")).isEqualTo("second");
        assertThat(run("topic list --profile a")).isEqualTo(2);
        assertThat(err()).contains("FLOTILLA_BOOTSTRAP");
    }

    @Test
    void onlyTheProfilesOwnRegistryGetsItsLogin() throws IOException {
        List<String> logins = new CopyOnWriteArrayList<>();
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write(new byte[] {'[', ']'});
            exchange.close();
        });
        registry.start();
        try {
            String url = "http://127.0.0.1:" + registry.getAddress().getPort();
            String create = " -b " + first.bootstrap() + " --set bearer.auth.token=hunter2";
            output("profile create a" + create + " --registry " + url + "/own");
            output("profile create b" + create);

            output("schema list --profile a");
            assertThat(logins).containsOnly("Bearer hunter2");
            logins.clear();
            output("schema list --profile b --registry " + url);
            variables.put("FLOTILLA_REGISTRY", url);
            output("schema list --profile a");
            assertThat(logins).containsOnly("null");
        } finally {
            registry.stop(0);
        }
    }

    @Test
    void profilesArePrivateAndTheirSecretsAreNeverPrinted() throws IOException {
        variables.put("XDG_CONFIG_HOME", home.resolve("xdg").toString());
        output("profile create a -b 127.0.0.1:1 --registry http://bob:hunter2@127.0.0.1:2 --set odd=hunter2"
                + " --set ssl.truststore.location=ca.pem --command-config " + file(LOGIN));
        output("profile use a");

        for (String command : List.of("show", "show a --json", "list", "list --json")) {
            assertThat(output("profile " + command)).contains("127.0.0.1:2").doesNotContain("hunter2");
        }
        assertThat(output("profile show")).contains("=" + Path.of("ca.pem").toAbsolutePath());
        try (Stream<Path> paths = Files.walk(home.resolve("xdg/flotilla"))) {
            assertThat(paths)
                    .hasSize(4)
                    .allSatisfy(path -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                            .endsWith("------"));
        }
        assertThat(run("profile create a -b 127.0.0.1:3")).isEqualTo(1);
        assertThat(run("profile create ../a -b 127.0.0.1:3")).isEqualTo(2);
        assertThat(output("profile delete a")).contains("no profile is selected");
        assertThat(output("profile list --json")).isEqualTo("[]");
    }

    @Test
    void dirNamesALocalClusterAndWinsOverVariables() throws IOException {
        Path broker = Files.createDirectories(home.resolve("cluster/broker-1"));
        Files.writeString(
                broker.resolve("server.properties"),
                "node.id=1\nlog.dirs=" + broker + "\nlisteners=PLAINTEXT://" + first.bootstrap() + "\n");
        variables.put("FLOTILLA_BOOTSTRAP", second.bootstrap());

        assertThat(output("topic list --dir " + broker.getParent())).isEqualTo("first");
        assertThat(run("topic list --dir " + broker.getParent() + " -b " + second.bootstrap()))
                .isEqualTo(2);
        for (String command : List.of("schema list", "mirror list", "cluster health")) {
            run(command + " --dir " + home);
            assertThat(err()).contains("there is no cluster in " + home);
        }
    }

    @Test
    void aQuotedAddressAndAMisspeltPropertyGetHints() throws IOException {
        assertThat(run("topic list --command-config " + file("bootstrap.servers=\"" + first.bootstrap() + "\"")))
                .isEqualTo(2);
        assertThat(err()).contains("bootstrap.servers in " + home, "has quotes in it");

        output("topic list -b " + first.bootstrap() + " --command-config "
                + file("security.protocoll=SSL\nSASL_MECHANISM=PLAIN\nacks=all\nsecurity.providers=x"));
        assertThat(err().lines()).hasSize(2);
        assertThat(err()).contains("did you mean security.protocol?", "did you mean sasl.mechanism?");
    }

    @Test
    void javasNameWinsOverLibrdkafkasWithAWarning() throws IOException {
        Path both = file("bootstrap.servers=" + first.bootstrap() + "\nmetadata.broker.list=" + second.bootstrap());
        String warning = "metadata.broker.list is ignored, because bootstrap.servers has another value";

        assertThat(output("topic list --command-config " + both)).isEqualTo("first");
        assertThat(err()).contains("warning: ", warning);

        output("profile create a --command-config " + both);
        assertThat(err()).contains("warning: " + warning);
        assertThat(output("topic list --profile a")).isEqualTo("first");
    }

    @Test
    void anHttpPortGetsAHint() throws Exception {
        try (ServerSocket http = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Socket> answered = new FutureTask<>(() -> {
                Socket socket = http.accept();
                socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                return socket;
            });
            new Thread(answered).start();
            assertThat(run("topic list -b 127.0.0.1:" + http.getLocalPort())).isEqualTo(1);
            answered.get().close();
            assertThat(err()).contains("this port speaks HTTP");
        }
    }
}
