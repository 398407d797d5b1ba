package io.flotilla.itests.security;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A real Keycloak on loopback, with the tests' certificate and an empty database in one directory. */
final class Keycloak implements AutoCloseable {
    private static final Path BIN =
            Path.of("target", "clients", "keycloak", "bin").toAbsolutePath();
    private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx768m";
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Path dir;
    private final int[] ports = FreePorts.find(2);
    private final Background process;

    /** Starts it without waiting, or skips the test if it is not installed. */
    Keycloak(Path dir) throws IOException {
        assumeTrue(Files.isDirectory(BIN), "Keycloak is not installed; .ci/run --part security installs it");
        this.dir = dir;
        Path certificate = Files.writeString(dir.resolve("keycloak.crt"), TestCertificates.BROKER.chainPem());
        Path key = Files.writeString(dir.resolve("keycloak.key"), TestCertificates.BROKER.keyPem());
        Command start = Command.of("env", "JAVA_OPTS=" + QUICK_JVM)
                .and("KC_BOOTSTRAP_ADMIN_USERNAME=root", "KC_BOOTSTRAP_ADMIN_PASSWORD=root")
                .and("KC_DB_URL=jdbc:h2:file:" + dir.resolve("database") + ";NON_KEYWORDS=VALUE")
                .and("KC_HTTPS_CERTIFICATE_FILE=" + certificate, "KC_HTTPS_CERTIFICATE_KEY_FILE=" + key)
                .and(
                        BIN.resolve("kc.sh").toString(),
                        "start",
                        "--optimized",
                        "--cache=local",
                        "--hostname-strict=false")
                .and(
                        "--http-host=127.0.0.1",
                        "--https-port=" + ports[0],
                        "--http-enabled=true",
                        "--http-port=" + ports[1]);
        process = new Background(start, dir.resolve("keycloak.log"));
    }

    /** Waits until it listens, and logs {@code kcadm.sh} in. */
    void awaitReady() {
        Await.until(PATIENCE, () -> "Keycloak listens", () -> {
            process.assertNotFailed();
            return Files.readString(dir.resolve("keycloak.log")).contains("Listening on");
        });
        administer("kcadm.sh config credentials --realm master --user root --password root --server http://127.0.0.1:"
                + ports[1]);
    }

    String url() {
        return "https://127.0.0.1:" + ports[0];
    }

    /** Runs a shell script that calls {@code kcadm.sh}. */
    void administer(String script) {
        Command.of("env", "PATH=" + BIN + ":" + System.getenv("PATH"), "KC_OPTS=-Duser.home=. " + QUICK_JVM)
                .and("bash", "-euc", script)
                .in(dir)
                .within(PATIENCE)
                .run()
                .orFail();
    }

    @Override
    public void close() {
        ProcessHandle.of(process.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .forEach(ProcessHandle::destroyForcibly);
        process.close();
    }
}
