package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.cli.mirror.OneBroker;
import io.flotilla.cli.oauth.FakeIssuer;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands log in to a real broker with tokens. None may print a token or a secret. */
class OAuthCommandsTest extends CommandFixture {
    private static final String SERVICE = """
            sasl.oauthbearer.token.endpoint.url=ISSUER/token
            sasl.oauthbearer.client.credentials.client.id=billing
            sasl.oauthbearer.client.credentials.client.secret=s3cret+
            """;
    private static final String PERSON = "oidc.issuer.url=ISSUER\noidc.client.id=cli\n";

    @TempDir
    private static Path dir;

    private static FakeIssuer issuer;
    private static ConsoleFixture cluster;

    @TempDir
    private Path home;

    @BeforeAll
    static void start() throws Exception {
        issuer = new FakeIssuer();
        int registryPort = FreePorts.one();
        cluster = new ConsoleFixture(
                dir,
                true,
                Map.of(
                        "schema.registry.listener",
                        "127.0.0.1:" + registryPort,
                        "sasl.enabled.mechanisms",
                        "OAUTHBEARER",
                        "sasl.oauthbearer.jwks.endpoint.url",
                        issuer.url() + "/keys",
                        "sasl.oauthbearer.expected.issuer",
                        issuer.url(),
                        "sasl.oauthbearer.expected.audience",
                        "flotilla"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        issuer.close();
    }

    private String run(int exitCode, String command) {
        out.reset();
        err.reset();
        issuer.posted.clear();
        assertThat(Flotilla.run(
                        Map.of("HOME", home.toString()),
                        InputStream.nullInputStream(),
                        out,
                        err,
                        false,
                        false,
                        command.split(" ")))
                .as(this::err)
                .isEqualTo(exitCode);
        assertThat(out() + err()).doesNotContain("s3cret", "eyJ", "fault of the program");
        return out() + err();
    }

    private String config(String lines) throws IOException {
        String common = """
                bootstrap.servers=%s
                security.protocol=SASL_SSL
                ssl.truststore.location=%s
                sasl.mechanism=OAUTHBEARER
                """.formatted(cluster.bootstrap(), dir.resolve("ca.pem"));
        return " --command-config "
                + Files.writeString(home.resolve("client.properties"), common + lines.replace("ISSUER", issuer.url()));
    }

    @Test
    void aServiceUsesOneTokenForBrokersAndRegistry() throws IOException {
        assertThat(run(0, "schema list" + config(SERVICE))).doesNotContain("warning");
        assertThat(issuer.posted).containsExactly("/token billing:s3cret+ grant_type=client_credentials");

        issuer.errors.add("invalid_client");
        assertThat(run(1, "acl list" + config(SERVICE))).contains("client.credentials.client.secret");
        run(0, "profile create app" + config(SERVICE));
        assertThat(run(0, "profile show app")).contains("id=billing", "secret=[hidden]");
    }

    @Test
    void aProfileShowsNoQueryOfItsEndpoint() throws IOException {
        run(0, "profile create app" + config(SERVICE.replace("/token", "/token?key=hunter2")));

        assertThat(run(0, "profile show app")).contains("/token?[hidden]").doesNotContain("hunter2");
    }

    @Test
    void theOlderJaasOptionsAndTokenFilesWork() throws IOException {
        run(0, "acl list" + config("""
                sasl.oauthbearer.token.endpoint.url=ISSUER/token
                sasl.oauthbearer.header.urlencode=true
                sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="old" clientSecret="s3cret+" scope="a b";
                """));
        assertThat(issuer.posted.get(0)).contains("old:s3cret%2B", "scope=a+b");

        Path token = home.resolve("token");
        String command = "acl list" + config("sasl.oauthbearer.token.endpoint.url=" + token.toUri());
        assertThat(run(1, command)).contains("does not exist");
        Files.writeString(token, issuer.token("flotilla") + "\n");
        run(0, command);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            oidc.isuer.url=ISSUER | did you mean oidc.issuer.url
            oidc.issuer.url=ISSUER | flotilla profile create
            sasl.oauthbearer.token.endpoint.url=ISSUER/token | clientId and clientSecret
            sasl.oauthbearer.token.endpoint.url=http://me:s3cret@127.0.0.1/ | without a user name
            sasl.login.callback.handler.class=com.example.Handler | loads no classes
            """)
    void aWrongFileSaysWhatToDo(String line, String advice) throws IOException {
        assertThat(run(2, "acl list" + config(line))).contains(advice);
    }

    @Test
    void aPersonLogsInOnceAndOut() throws IOException {
        run(0, "profile create work" + config(PERSON + "oidc.scopes=email, offline_access"));
        run(0, "profile use work");
        assertThat(run(1, "acl list")).contains("flotilla profile login work");

        assertThat(run(0, "profile login")).contains("/confirm", "ABCD", "accepts the token");
        assertThat(issuer.posted.get(0)).contains("scope=openid+email+offline_access", "client_id=cli");
        Path tokens = home.resolve(".config/flotilla/profiles/work.properties.tokens");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(tokens)))
                .isEqualTo("rw-------");
        run(0, "profile show");
        run(0, "acl list");
        assertThat(issuer.posted).isEmpty();

        run(0, "profile logout");
        assertThat(issuer.posted.get(0)).contains("/revoke", "token=s3cret");
        assertThat(tokens).doesNotExist();
        Files.writeString(tokens, "s3cret\n".repeat(5));
        assertThat(run(1, "acl list")).contains("is not logged in");
        run(0, "profile delete work");
        assertThat(tokens.getParent()).isEmptyDirectory();
    }

    @Test
    void aLoginShowsAWrongAudienceAndEndsWithItsProfile() throws IOException {
        run(0, "profile create work" + config(PERSON + "oidc.use.id.token=true\noidc.client.secret=s3cret"));
        assertThat(run(1, "profile login work")).contains("expected.audience; it has 'cli'");
        run(0, "profile show work");

        run(0, "profile create work --force" + config(PERSON));
        assertThat(issuer.posted).singleElement().asString().contains("/revoke");
        assertThat(run(1, "acl list --profile work")).contains("is not logged in");

        run(0, "profile login work");
        run(0, "profile delete work");
        assertThat(issuer.posted).singleElement().asString().contains("/revoke");
    }

    @Test
    void aLinksConnectionsShareOneTokenAndNoRequestCanRedirectIt() throws Exception {
        String source = config(SERVICE);
        String file = home.resolve("client.properties").toString();
        run(0, "topic create linked --partitions 1" + source);
        Map<String, String> links = Map.of("mirror.link.old.client.config", file);
        try (OneBroker target = OneBroker.start(home.resolve("target"), "PLAINTEXT", links)) {
            String here = " -b " + target.address();
            issuer.errors.add("invalid_client");
            assertThat(run(1, "mirror create old --topics linked" + here))
                    .contains("Link old has no OAuth token", "client.secret");
            run(0, "mirror create old --topics linked --groups .*" + here);
            assertThat(issuer.posted).singleElement().asString().contains("billing:s3cret+");
            assertThat(run(
                            1,
                            "cluster config set mirror.link.old.sasl.oauthbearer.token.endpoint.url=file:" + file
                                    + here))
                    .contains("token.endpoint.url");
        }

        Map<String, String> properties = new HashMap<>(links);
        properties.put("node.id", "1");
        assertThat(BrokerSettings.printable(BrokerConfig.of(properties)).toString())
                .contains("billing")
                .doesNotContain("s3cret");
        properties.put("mirror.link.old.sasl.login.callback.handler.class", "com.example.Login");
        assertThatThrownBy(() -> BrokerConfig.of(properties)).hasMessageContaining("loads no classes");
    }
}
