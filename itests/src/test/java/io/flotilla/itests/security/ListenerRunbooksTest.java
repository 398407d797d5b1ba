package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.PeerProperties;
import io.flotilla.cli.Flotilla;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.security.TestKeys.Authority;
import io.flotilla.itests.security.TestKeys.Kind;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Applies the manual's remedies for expiring certificates, leaked connections and settings without effect. */
@Tag("ci")
class ListenerRunbooksTest {
    private static final Authority ROOT = Authority.root(Kind.P_256);
    private static final Duration YEAR = Duration.ofDays(365);

    private final Map<Integer, Broker> brokers = new HashMap<>();
    private final Map<Integer, BrokerConfig> configs = new HashMap<>();
    private final List<Socket> leaked = new ArrayList<>();
    private String bootstrap = "";

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : leaked) {
            socket.close();
        }
        brokers.values().forEach(Broker::shutdown);
    }

    @Tag("full")
    @Test
    void noBrokerMayStopUntilAnExpiredCertificateIsRenewed() throws Exception {
        write("ca.pem", rootValidFor(YEAR));
        for (int id = 1; id <= 3; id++) {
            issue(id, YEAR);
        }
        start(3, "SSL");
        awaitHealth(0, "stopped now: 1, 2, 3");
        issue(2, Duration.ofHours(36));
        awaitHealth(0, "PEERS of broker 2 depends on the certificate CN=P_384");
        issue(2, Duration.ofHours(12));
        awaitHealth(3, "which expires at", "stopped now: 1, 2, 3");
        issue(2, Duration.ofSeconds(5));
        awaitHealth(4, "which expired at", "No broker can be stopped");
        assertThat(run(3, "cluster health --can-stop 3")).contains("may not be able to return", "of broker 2");
        write("2.pem", "half a file");
        awaitHealth(4, "cannot load its certificate files");

        issue(2, YEAR);
        awaitHealth(0, "stopped now: 1, 2, 3");
        brokers.remove(2).shutdown();
        brokers.put(2, Broker.start(configs.get(2)));
        awaitHealth(0, "stopped now: 1, 2, 3");
    }

    @Tag("full")
    @Test
    void aChangeOfAuthorityIsHealthyOnlyInTheRightOrder() throws Exception {
        Authority next = Authority.root(Kind.P_521);
        write("ca.pem", rootValidFor(YEAR));
        for (int id = 1; id <= 3; id++) {
            issue(id, YEAR);
        }
        start(3, "SSL");
        write("1.pem", withoutRoot(next.signingFor(YEAR).issue(Kind.P_384)));
        awaitHealth(3, "links between brokers would fail", "stopped now: 2, 3");

        String nextRoot = rootValidFor(next, YEAR);
        write("ca.pem", rootValidFor(YEAR) + nextRoot);
        awaitHealth(0, "stopped now: 1, 2, 3");

        // Broker 1 no longer needs the old authority for itself, but for the others.
        write("ca.pem", nextRoot);
        awaitHealth(3, "of broker 2 will fail: its authority is not in the trust store of broker 1");
        assertThat(run(3, "cluster health --can-stop 1")).contains("New links to listener PEERS of broker 3");

        for (int id = 2; id <= 3; id++) {
            write(id + ".pem", withoutRoot(next.signingFor(YEAR).issue(Kind.P_384)));
        }
        awaitHealth(0, "stopped now: 1, 2, 3");
    }

    @Test
    void aShortLivedCertificateIsHealthyUntilItsLastDay() throws Exception {
        write("ca.pem", rootValidFor(YEAR));
        issue(1, Duration.ofDays(3));
        start(1, "SSL");
        Await.untilAsserted(() -> assertThat(run(0, "cluster health")).doesNotContain("certificate"));
        issue(1, Duration.ofHours(23));
        awaitHealth(3, "CN=P_384, which expires");
    }

    @Test
    void theChainAndItsAuthorityCountButOtherAuthoritiesDoNot() throws Exception {
        String expiring = rootValidFor(Duration.ofHours(12));
        write("ca.pem", expiring);
        issue(1, YEAR);
        start(1, "SSL");
        awaitHealth(3, "CN=P_256 root, which expires");
        write(
                "ca.pem",
                expiring + rootValidFor(YEAR) + Authority.root(Kind.P_384).own().chainPem());
        awaitHealth(0, "healthy");
        write(
                "1.pem",
                withoutRoot(ROOT.intermediate(Kind.P_384).signingFor(YEAR).issue(Kind.P_256)));
        awaitHealth(3, "CN=intermediate, which expires");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
    void theOperatorFindsALeakAndChangesTheLimits() throws Exception {
        start(1, "PLAINTEXT");
        run(0, "cluster config set max.connections=20");
        for (int i = 0; i < 30; i++) {
            leak();
        }
        awaitHealth(3, "max.connections=20; host 127.0.0.2 has the most connections, 30");
        Await.untilAsserted(() -> assertThat(run(0, "client list")).contains("leaky"));

        run(0, "cluster config set max.connections=100");
        for (Socket socket : leaked) {
            assertThat(socket.getInputStream().read()).isZero();
        }
        awaitHealth(0, "healthy");
        run(0, "cluster config set max.connections.per.ip=30");
        awaitHealth(3, "max.connections.per.ip=30; host 127.0.0.2");
        assertThat(isRefused()).isTrue();
    }

    /** A close that finds the request unread reaches the client as a reset. */
    private boolean isRefused() throws IOException {
        try {
            return leak().getInputStream().read() == -1;
        } catch (SocketException e) {
            return !(e instanceof ConnectException);
        }
    }

    @Test
    void noCommandConfirmsASettingWithoutEffect() throws Exception {
        start(1, "PLAINTEXT");
        write("topics.yaml", "topics: {applied: {partitions: 1, settings: {preallocate: true}}}");
        for (String command : List.of(
                "cluster config set num.io.threads=3",
                "cluster config set num.replica.fetchers=3",
                "topic create orders -c preallocate=true",
                "topic alter orders -c unclean.leader.election.enable=true",
                "group alter billing -c consumer.assignor.offload.enable=false",
                "apply --yes " + directory.resolve("topics.yaml"))) {
            assertThat(run(0, command)).as(command).contains("has no effect").doesNotContain("Set ");
        }
        assertThat(run(0, "cluster config set max.connections=50 --broker 1"))
                .contains("Set ")
                .doesNotContain("warning");
        assertThat(run(0, "cluster config set max.connections=60")).contains("no effect on broker 1");
    }

    /** Opens a connection from another host, and sends ApiVersions as the client "leaky". */
    private Socket leak() throws IOException {
        int port = Integer.parseInt(bootstrap.substring(bootstrap.indexOf(':') + 1));
        Socket socket = new Socket("127.0.0.1", port, InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0);
        leaked.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream()
                .write(new byte[] {0, 0, 0, 15, 0, 18, 0, 0, 0, 0, 0, 1, 0, 5, 'l', 'e', 'a', 'k', 'y'});
        return socket;
    }

    private static String rootValidFor(Duration validity) {
        return rootValidFor(ROOT, validity);
    }

    private static String rootValidFor(Authority root, Duration validity) {
        Identity renewed = root.signingFor(validity)
                .issue("CN=" + root.kind() + " root", root.kind().pair(), true);
        return new Identity(renewed.key(), renewed.chain().subList(0, 1)).chainPem();
    }

    private void issue(int broker, Duration validity) throws IOException {
        write(broker + ".pem", withoutRoot(ROOT.signingFor(validity).issue(Kind.P_384)));
    }

    private static String withoutRoot(Identity identity) {
        return new Identity(
                        identity.key(),
                        identity.chain().subList(0, identity.chain().size() - 1))
                .pem();
    }

    private void write(String name, String text) throws IOException {
        Files.move(
                Files.writeString(directory.resolve("next"), text),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void start(int count, String peerProtocol) throws Exception {
        int[] ports = FreePorts.find(2 * count);
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            voters.add(id + "@127.0.0.1:" + ports[id - 1]);
        }
        for (int id = 1; id <= count; id++) {
            bootstrap = "127.0.0.1:" + ports[count + id - 1];
            Map<String, String> properties = new HashMap<>(Map.of(
                    "node.id",
                    Integer.toString(id),
                    "log.dirs",
                    directory.resolve("data-" + id).toString(),
                    "controller.quorum.voters",
                    String.join(",", voters),
                    "listeners",
                    voters.get(id - 1).replace(id + "@", "PEERS://") + ",CLIENTS://" + bootstrap,
                    "listener.security.protocol.map",
                    "CLIENTS:PLAINTEXT,PEERS:" + peerProtocol,
                    "inter.broker.listener.name",
                    "PEERS",
                    "metrics.listener",
                    "127.0.0.1:0",
                    "controlled.shutdown.timeout.ms",
                    "500"));
            if (peerProtocol.equals("SSL")) {
                properties.put(PeerProperties.SECRET.name(), "a secret that all three brokers share");
                properties.put(
                        "ssl.keystore.location", directory.resolve(id + ".pem").toString());
                properties.put(
                        "ssl.truststore.location", directory.resolve("ca.pem").toString());
                properties.put("ssl.reload.interval.ms", "50");
            }
            configs.put(id, BrokerConfig.of(properties));
            brokers.put(id, Broker.start(configs.get(id)));
        }
        brokers.values().forEach(broker -> assertThat(broker.ready()).succeedsWithin(Duration.ofMinutes(1)));
    }

    private void awaitHealth(int exitCode, String... texts) {
        Await.untilAsserted(() -> assertThat(run(exitCode, "cluster health")).contains(texts));
    }

    private String run(int exitCode, String arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int actual =
                Flotilla.run(InputStream.nullInputStream(), out, out, (arguments + " -b " + bootstrap).split(" ", -1));
        String output = out.toString(StandardCharsets.UTF_8);
        assertThat(actual).as(output).isEqualTo(exitCode);
        return output;
    }
}
