package io.flotilla.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opening a store while a credential service is away. One server on loopback is S3, STS and a container's service. */
class S3StoresTest {
    private static final String ROLE = "arn:aws:iam::000000000000:role/broker";
    private static final String STS_ANSWER = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>from-sts</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
            <Expiration>2099-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""";
    private static final String CONTAINER_ANSWER = """
            {"AccessKeyId": "from-container", "SecretAccessKey": "secret", "Token": "token", "Expiration": "2099-01-01T00:00:00Z"}""";

    @TempDir
    Path directory;

    private final Properties before = (Properties) System.getProperties().clone();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> stsAnswers = CompletableFuture.completedFuture(null);
    private volatile int stsStatus = 200;
    private volatile int containerStatus = 200;
    private HttpServer server;
    private String address;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/bucket", exchange -> {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            answer(exchange, 200, "<ListBucketResult/>");
        });
        server.createContext("/", exchange -> {
            stsAnswers.join();
            answer(exchange, stsStatus, stsStatus == 200 ? STS_ANSWER : "");
        });
        server.createContext("/container", exchange -> answer(exchange, containerStatus, CONTAINER_ANSWER));
        server.start();
        address = "http://127.0.0.1:" + server.getAddress().getPort();
        // Every service of the SDK gets this server's address below. Blank values hide the environment's.
        List.of(
                        "accessKeyId",
                        "secretAccessKey",
                        "webIdentityTokenFile",
                        "containerCredentialsPath",
                        "containerCredentialsFullUri")
                .forEach(name -> System.setProperty("aws." + name, ""));
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.region", "us-east-1");
        System.setProperty("aws.endpointUrlSts", address);
        System.setProperty("aws.containerServiceEndpoint", address);
        System.setProperty("aws.configFile", directory.resolve("config").toString());
        System.setProperty(
                "aws.sharedCredentialsFile", directory.resolve("credentials").toString());
    }

    @AfterEach
    void stop() {
        stsAnswers.complete(null);
        server.stop(0);
        System.setProperties(before);
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(UTF_8);
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private ObjectStore open(Duration timeout) throws ObjectStoreException {
        return new S3Stores(1)
                .open(
                        new S3Provider.Settings(
                                new StoreUrl.Bucket("bucket", ""),
                                URI.create(address),
                                null,
                                true,
                                true,
                                S3Provider.Encryption.BUCKET_DEFAULT,
                                null),
                        new StartProbe(false, timeout));
    }

    private Path token() throws IOException {
        return Files.writeString(directory.resolve("token"), "token");
    }

    private void useWebIdentity() throws IOException {
        System.setProperty("aws.webIdentityTokenFile", token().toString());
        System.setProperty("aws.roleArn", ROLE);
    }

    private void assertOpensAndRecovers(String accessKey) throws IOException {
        try (ObjectStore store = open(Duration.ofMinutes(1))) {
            assertThat(authorizations).isEmpty();
            stsStatus = 200;
            containerStatus = 200;
            store.list("", "");
            assertThat(authorizations).singleElement().asString().contains(accessKey);
        }
    }

    @Test
    void opensWhileStsIsAwayAndTakesNoOtherIdentity() throws IOException {
        useWebIdentity();
        System.setProperty("aws.containerCredentialsPath", "/container");
        stsStatus = 503;
        assertOpensAndRecovers("from-sts");
    }

    @Test
    void opensWhileTheStsOfAProfileIsAway() throws IOException {
        Files.writeString(
                directory.resolve("config"),
                "[default]\nrole_arn = " + ROLE + "\nweb_identity_token_file = " + token() + "\n");
        stsStatus = 503;
        assertOpensAndRecovers("from-sts");
    }

    @Test
    void opensWhileAContainersServiceIsAway() throws IOException {
        System.setProperty("aws.containerCredentialsPath", "/container");
        containerStatus = 404;
        assertOpensAndRecovers("from-container");
    }

    @Test
    @Timeout(25) // Below the SDK's own timeout for a call to STS.
    void opensWhileStsHangs() throws IOException {
        useWebIdentity();
        stsAnswers = new CompletableFuture<>();
        try (ObjectStore store = open(Duration.ofMillis(100))) {
            stsAnswers.complete(null);
            assertThat(store.list("", "").objects()).isEmpty();
        }
    }

    @Test
    void doesNotOpenWithoutKeysOrAService() {
        assertThatThrownBy(() -> open(Duration.ofMinutes(1))).hasMessageContaining("set AWS_ACCESS_KEY_ID");
    }
}
