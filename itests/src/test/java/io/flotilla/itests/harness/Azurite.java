package io.flotilla.itests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;

/** Microsoft's emulator of Azure Blob Storage on loopback, with one account and one container. */
public final class Azurite implements AutoCloseable {
    public static final String ACCOUNT = "testaccount";
    public static final String CONTAINER = "flotilla";
    public static final String KEY = "bWFkZS11cC1rZXktZm9yLXRlc3Rz";

    private static final Path SCRIPT = Path.of("target/clients/azurite/node_modules/azurite/dist/src/blob/main.js");

    private final int port = FreePorts.find(1)[0];
    private final Command command;
    private final Background process;
    private String scheme = "http";

    private Azurite(Path directory) throws IOException {
        command = Command.of("env", "AZURITE_ACCOUNTS=" + ACCOUNT + ":" + KEY, "node", "" + SCRIPT.toAbsolutePath())
                .and("--blobHost", "127.0.0.1", "--blobPort", "" + port, "--disableTelemetry", "--silent")
                .in(directory);
        process = new Background(command, directory.resolve("azurite.log"));
    }

    /** Starts a server in a new directory. Skips the test if Azurite is missing. */
    public static Azurite start(Path directory) throws IOException {
        InstalledClients.assumeNode();
        assumeTrue(Files.exists(SCRIPT), "Azurite is missing; .ci/run --part tiering installs it");
        Azurite server = new Azurite(Files.createDirectories(directory));
        try {
            server.awaitListening();
            server.container().create();
            return server;
        } catch (RuntimeException | Error e) {
            server.close();
            throw e;
        }
    }

    private void awaitListening() {
        Await.untilAsserted(() -> {
            process.assertNotFailed();
            new Socket(InetAddress.getLoopbackAddress(), port).close();
        });
    }

    private BlobContainerClient container() {
        return new BlobContainerClientBuilder()
                .endpoint(endpoint().toString())
                .containerName(CONTAINER)
                .credential(new StorageSharedKeyCredential(ACCOUNT, KEY))
                .buildClient();
    }

    public URI endpoint() {
        return URI.create(scheme + "://127.0.0.1:" + port + "/" + ACCOUNT);
    }

    /** A SAS for the container, with permissions such as {@code rwdl}. */
    public String sas(String permissions) {
        return container()
                .generateSas(new BlobServiceSasSignatureValues(
                        OffsetDateTime.now(ZoneOffset.UTC).plusDays(1), BlobContainerSasPermission.parse(permissions)));
    }

    /** The properties of a broker that tiers to a prefix of the container. */
    public Map<String, String> brokerProperties(String prefix) {
        return Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                "azure://" + ACCOUNT + "/" + CONTAINER + "/" + prefix,
                "remote.storage.azure.endpoint",
                endpoint().toString());
    }

    /** Sites whose environment has these variables, and no credential of the test's own environment. */
    public static List<Site> sites(int count, String... variables) {
        String[] cleared = System.getenv().keySet().stream()
                .filter(name -> name.matches("(AZURE|IDENTITY|MSI|IMDS|MSAL)_.*"))
                .map(name -> name + "=")
                .toArray(String[]::new);
        return Site.onLoopback(count).stream()
                .map(site -> site.withVariables(cleared).withVariables(variables))
                .toList();
    }

    /** Ends the server with SIGTERM, because it loses its last seconds of writes with SIGKILL. */
    public void stop() {
        ProcessHandle server = ProcessHandle.of(process.pid()).orElseThrow();
        server.destroy();
        Await.until("Azurite has stopped", () -> !server.isAlive());
    }

    /** Starts it again, with its data and port. */
    public void restart() throws IOException {
        process.start(command);
        awaitListening();
    }

    /** Starts it again with HTTPS, on which it also accepts tokens. It checks their issuer, audience and times. */
    public void restartWithTokens() throws IOException {
        String identity = TestCertificates.BROKER_FILE.toAbsolutePath().toString();
        scheme = "https";
        process.start(command.and("--oauth", "basic", "--cert", identity, "--key", identity));
        awaitListening();
    }

    @Override
    public void close() {
        process.kill();
    }
}
