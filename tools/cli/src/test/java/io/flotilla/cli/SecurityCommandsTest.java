package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --command-config}, {@code user}, {@code acl} and {@code quota} against a broker with three secured listeners. */
@Tag("ci")
class SecurityCommandsTest extends CommandFixture {
    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    Path dir;

    private Broker broker;
    private Identity identity;
    private String saslSsl;
    private String ssl;
    private String saslPlaintext;

    @BeforeEach
    void startBroker() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("CN=Test CA");
        identity = authority.issue("CN=node", List.of("127.0.0.1"), 30);
        Files.writeString(dir.resolve("ca.pem"), authority.pem());
        Files.writeString(dir.resolve("node.pem"), identity.pem());
        saslSsl = FreePorts.address();
        ssl = FreePorts.address();
        saslPlaintext = FreePorts.address();
        Map<String, String> properties = new HashMap<>();
        properties.put("node.id", "1");
        properties.put("log.dirs", dir.resolve("data").toString());
        properties.put("metrics.listener", FreePorts.address());
        properties.put("listeners", "SASL_SSL://" + saslSsl + ",SSL://" + ssl + ",SASL_PLAINTEXT://" + saslPlaintext);
        properties.put("ssl.keystore.location", dir.resolve("node.pem").toString());
        properties.put("ssl.truststore.location", dir.resolve("ca.pem").toString());
        properties.put("listener.name.ssl.ssl.client.auth", "required");
        properties.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        properties.put("sasl.scram.initial.users", "admin=secret");
        properties.put("listener.name.sasl_plaintext.sasl.enabled.mechanisms", "PLAIN");
        properties.put("listener.name.sasl_plaintext.plain.sasl.jaas.config", MODULE + "user_admin=\"secret\";");
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:admin;User:CN=node");
        broker = Broker.start(BrokerConfig.of(properties));
        broker.ready().get(60, TimeUnit.SECONDS);
        Await.until("the first user exists", () -> run("user list") == 0);
    }

    @AfterEach
    void stopBroker() {
        broker.shutdown();
    }

    @Test
    void theCommandsWorkOnEverySecuredListener() throws IOException {
        failuresNameTheirCause();
        clientCertificatesComeInThreeFormats();
        settingsWithoutEffectGetAWarning();
        users();
        acls();
        quotas();
        denialsNameWhatGrantsTheRight();
        importedUsersKeepTheirPasswords();
    }

    private void failuresNameTheirCause() throws IOException {
        fails("the password is wrong", "topic list", login("mallory", "guess"));
        fails("no trusted authority", "topic list", "ssl.truststore.location=" + otherAuthority());
        fails("is not valid for this connection", "topic list -b " + saslSsl.replace("127.0.0.1", "localhost"));
        fails("if this listener uses TLS", "topic list", "security.protocol=PLAINTEXT");
        fails("requires a login by SCRAM-SHA-512", "topic list", "security.protocol=SSL");
        fails("offers only SCRAM-SHA-512", "topic list", "sasl.mechanism=PLAIN");
        fails("check that this listener uses TLS", "topic list -b " + saslPlaintext);
        fails("client certificate", "topic list -b " + ssl, "security.protocol=SSL");
        prints("admin", "user list -b " + saslPlaintext, "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN");
        Path audit = dir.resolve("data/audit.jsonl");
        Await.until("the audit log has the login", () -> contains(audit, "mallory"));
        assertThat(Files.readString(audit)).as("one attempt").containsOnlyOnce("mallory");
    }

    private void clientCertificatesComeInThreeFormats() throws IOException {
        Files.write(dir.resolve("node.p12"), identity.keyStore("PKCS12", "changeit"));
        Files.write(dir.resolve("node.jks"), identity.keyStore("JKS", "changeit"));
        for (String file : List.of("node.pem", "node.p12", "node.jks")) {
            String store = "ssl.keystore.location=" + dir.resolve(file);
            prints("admin", "user list -b " + ssl, "security.protocol=SSL", store, "ssl.keystore.password=changeit");
        }
    }

    private void settingsWithoutEffectGetAWarning() throws IOException {
        prints("admin", "user list", "ssl.protocol=SSL", "sasl.kerberos.service.name=kafka", "ssl.key.password=");
        assertThat(err()).containsOnlyOnce("have no effect: sasl.kerberos.service.name, ssl.protocol");
    }

    private void users() throws IOException {
        String create = "user create bob --password-file " + Files.writeString(dir.resolve("password"), "first\n");
        prints("Created user bob", create);
        prints("bob    SCRAM-SHA-256,SCRAM-SHA-512", "user list");
        printsJson("{'user':'bob','mechanisms':['SCRAM-SHA-256','SCRAM-SHA-512']}", "user list");
        fails("add --replace", create);
        fails("CLUSTER_AUTHORIZATION_FAILED", "user list", login("bob", "first"));
        Files.writeString(dir.resolve("password"), "second");
        prints("Changed the password", create + " --replace");
        prints("GROUP", "group list", login("bob", "second"));
        fails("the password is wrong", "topic list", login("bob", "first"));
        prints("Deleted user bob", "user delete bob");
        assertThat(err()).contains("close the user's connections");
        fails("there is no user bob", "user delete bob");
    }

    private void importedUsersKeepTheirPasswords() throws IOException {
        Path dump = Path.of("src/test/resources/users/kafka-4.3-metadata.txt");
        String command = "user import " + dump;
        prints("This would import 3 users", command);
        printsJson("{'user':'admin','mechanisms':['SCRAM-SHA-512'],'action':'keep','superUser':true}", command);
        fails("bad.txt:1: ", command + " --yes " + Files.writeString(dir.resolve("bad.txt"), "stored_key=x"));
        prints("Created", "user create dave --password-file " + Files.writeString(dir.resolve("password"), "local"));

        prints("Imported 2 users", command + " --yes");
        prints("GROUP", "group list", login("carol", "second"));
        prints("GROUP", "group list", login("dave", "local"));

        prints("Imported 4 users", command + " --yes --replace");
        assertThat(err()).contains("admin is a super user here");
        prints("dave   SCRAM-SHA-256\n", "user list", login("admin", "kafka-admin"));
        Path audit = dir.resolve("data/audit.jsonl");
        Await.until("the audit log has the import", () -> contains(audit, "delete SCRAM-SHA-512, set SCRAM-SHA-256"));
        assertThat(Files.readString(audit)).doesNotContainPattern("[A-Za-z0-9+/]{43}=");
    }

    private void denialsNameWhatGrantsTheRight() throws IOException {
        prints("Created", "user create eve --password-file " + Files.writeString(dir.resolve("password"), "eve"));
        prints("Created", "topic create sales -p 1");
        String eve = login("eve", "eve");
        fails("User:eve lacks WRITE on topic sales", "produce sales", eve);
        grantWhatIsMissing("READ on topic sales", "consume sales --from-beginning --until-end", eve);
        fails("User:eve lacks WRITE on topic sales", "produce sales", eve);
        assertThat(err())
                .contains("`flotilla acl create --user eve --operation WRITE --topic sales`")
                .doesNotContain("producer id");
        fails("User:eve lacks READ on group g", "consume sales --group g", eve);
        fails("--operation all --prefixed --topic flotilla-test- --group", "cluster test", eve);
        prints("PARTITION", "topic describe sales", eve);
        assertThat(err()).contains("the settings are left out");
        grantWhatIsMissing("DESCRIBE_CONFIGS on topic sales", "topic describe sales --settings", eve);
        grantWhatIsMissing("DESCRIBE on the cluster", "user list", eve);
        grantWhatIsMissing("DELETE on topic sales", "topic delete sales", eve);
    }

    /** Runs the command that the denial offers, after which the denied one works. */
    private void grantWhatIsMissing(String right, String command, String login) {
        fails(" lacks " + right, command, login);
        prints("ALLOW", err().split("`", -1)[1].substring("flotilla ".length()));
        assertThat(run(command, login)).as(err()).isZero();
    }

    private void acls() throws IOException {
        prints("DESCRIBE_CONFIGS", "acl create --user bob --topic or --prefixed --operation read,DescribeConfigs");
        prints("DENY", "acl create --user bob --topic orders --operation all --deny");
        prints("PREFIXED", "acl list --topic orders");
        assertThat(out().lines()).hasSize(4);
        prints("allowed", "acl explain --topic * --operation read");
        assertThat(err()).contains("only wildcard ACLs");
        prints("READ", "acl delete --user bob");
        prints("DENY", "acl list");
        assertThat(out().lines()).hasSize(2);
        printsJson("'principal':'User:bob','permission':'DENY','operation':'ALL'", "acl list");
        fails("no ACL matches", "acl delete --user bob");
    }

    private void quotas() throws IOException {
        prints("Set", "quota create --user bob --default-client-id producer_byte_rate=10485760 request_percentage=2.5");
        prints("user=bob,client-id=<default>  producer_byte_rate  10485760", "quota list");
        printsJson("{'client-id':null,'user':'bob'},'quota':'producer_byte_rate','value':10485760}", "quota list");
        fails("no such quota", "quota delete --user bob");
        prints("Deleted producer_byte_rate for", "quota delete --user bob --default-client-id producer_byte_rate");
        prints("2.5", "quota list --user bob");
        assertThat(out()).doesNotContain("producer_byte_rate");
    }

    private void prints(String output, String command, String... overrides) {
        assertThat(run(command, overrides)).as(err()).isZero();
        assertThat(out()).contains(output);
    }

    /** Single quotes in the expected part stand for double ones. */
    private void printsJson(String part, String command) throws IOException {
        assertThat(run(command + " --json")).as(err()).isZero();
        assertThat(new ObjectMapper().readTree(out()).toString()).contains(part.replace('\'', '"'));
    }

    private void fails(String message, String command, String... overrides) {
        assertThat(run(command, overrides)).as(out() + err()).isEqualTo(1);
        assertThat(err()).contains(message);
    }

    /** Runs a command as the super user, unless the overrides say otherwise. */
    private int run(String command, String... overrides) {
        String text = String.join(
                "\n",
                "bootstrap.servers=" + saslSsl,
                "security.protocol=SASL_SSL",
                "ssl.truststore.location=" + dir.resolve("ca.pem"),
                "sasl.mechanism=SCRAM-SHA-512",
                login("admin", "secret"),
                String.join("\n", overrides));
        out.reset();
        err.reset();
        try {
            Path file = Files.writeString(dir.resolve("client.properties"), text);
            return flotilla((command + " --command-config " + file).split(" ", -1));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException e) {
            return false;
        }
    }

    private Path otherAuthority() throws IOException {
        return Files.writeString(
                dir.resolve("other.pem"),
                CertificateAuthority.create("CN=Other").pem());
    }

    private static String login(String user, String password) {
        return "sasl.jaas.config=" + MODULE + "username=\"" + user + "\" password=\"" + password + "\";";
    }
}
