package io.flotilla.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.cli.Flotilla;
import io.flotilla.client.connection.KafkaClient;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link whose user lacks rights at the source. Both the link and the test are ANONYMOUS there. */
@Tag("ci")
class LinkRightsTest {
    private static final Map<String, String> SOURCE = Map.of(
            "authorizer.class.name", AuthorizerProperties.STANDARD,
            "allow.everyone.if.no.acl.found", "true",
            "offsets.topic.num.partitions", "1");

    /** Takes the cluster's rights from the link, and leaves the cluster an administrator. */
    private static final String ADMINISTRATOR_ELSEWHERE =
            "acl create --user ANONYMOUS --host 127.0.0.2 --cluster --operation all";

    @TempDir
    Path dir;

    private OneBroker source;
    private OneBroker standby;

    private record Result(int exit, String output) {}

    @BeforeEach
    void start() throws Exception {
        source = OneBroker.start(dir.resolve("source"), "PLAINTEXT", SOURCE);
        standby = OneBroker.start(
                dir.resolve("standby"),
                "PLAINTEXT",
                Map.of(
                        "mirror.link.old.bootstrap.servers", source.address(),
                        "mirror.sync.interval.ms", "100",
                        "mirror.promotion.quiet.ms", "100",
                        "offsets.topic.num.partitions", "1"));
        must(source, "topic create orders -p 1");
    }

    @AfterEach
    void stop() {
        standby.close();
        source.close();
    }

    @Test
    void aLinkFromWhichTheSourceMayHideGroupsNeedsConsent() {
        must(source, "topic create payments -p 1");
        must(source, "group seek billing --create consumer --to-end --topic orders");
        must(source, "acl create --user billing --group * --operation read");
        must(source, ADMINISTRATOR_ELSEWHERE);
        must(standby, "mirror create old --topics orders|payments");
        await("mirror status old", "cannot tell which groups");

        assertRefused("mirror promote old --yes");
        must(standby, "mirror promote old --topics payments --without-groups --yes");
        source.close();
        assertRefused("mirror failover old --yes");
        must(standby, "mirror failover old --without-groups --yes");
    }

    @Test
    void aLinkThatMayListAllGroupsAndFindsNoneNeedsNoConsent() {
        must(source, "acl create --user ANONYMOUS --cluster --operation describe,alter");
        must(standby, "mirror create old --topics orders");
        await("mirror status old", "caught up");

        must(standby, "mirror promote old --yes");
    }

    @Test
    void aTopicWithAclsGetsAMirrorThatEveryoneCanReadOnlyWithConsent() {
        must(source, "topic create pay.salaries -p 1");
        must(source, "acl create --user ANONYMOUS --topic pay. --prefixed --operation read,describe_configs");

        Result refused = run(standby, "mirror create old --topics .*");
        assertThat(refused.exit()).as(refused.output()).isOne();
        assertThat(refused.output()).contains("pay.salaries", "--without-acls").doesNotContain("orders");
        assertThat(run(standby, "mirror status").output()).contains("no mirror links");

        must(standby, "mirror create old --topics pay.* --without-acls");
        await("topic list", "pay.salaries");
        must(standby, "mirror update old --topics pay.*|orders");
    }

    @Test
    void aLinkOfOpenTopicsNeedsConsentOnlyToAddOneWithAcls() {
        must(source, "topic create salaries -p 1");
        must(source, "acl create --user ANONYMOUS --topic salaries --operation read,describe_configs");
        must(source, "acl create --user ANONYMOUS --group orders --operation read");
        must(standby, "mirror create old --topics orders");

        Result refused = run(standby, "mirror update old --topics .*");
        assertThat(refused.exit()).as(refused.output()).isOne();
        assertThat(refused.output()).contains("salaries", "--no-acls");
        must(standby, "mirror update old --topics .* --no-acls");
    }

    @Test
    void aLinkThatMayNotListAclsNeedsNoConsent() {
        must(source, "acl create --user ANONYMOUS --topic orders --operation read,describe_configs");
        must(source, ADMINISTRATOR_ELSEWHERE);

        must(standby, "mirror create old --topics orders");
    }

    @Test
    void healthAsksForTheRightToCloseATopic() throws Exception {
        must(source, "acl create --user ANONYMOUS --topic orders --operation read,describe_configs");
        must(standby, "mirror create old --topics orders --without-acls");
        await("mirror status old", "caught up");
        source.close();
        must(standby, "mirror failover old --yes");
        source = OneBroker.start(dir.resolve("source"), "PLAINTEXT", source.address(), SOURCE);

        assertThat(await("cluster health", "refuses to close"))
                .contains("ALTER_CONFIGS", "stop their producers")
                .doesNotContain("delete the link");
    }

    private void assertRefused(String command) {
        Result result = run(standby, command);
        assertThat(result.exit()).as(result.output()).isOne();
        assertThat(result.output()).contains("DESCRIBE on the cluster", "--without-groups");
    }

    private String await(String command, String text) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        String output = run(standby, command).output();
        while (!output.contains(text) && System.nanoTime() < deadline) {
            KafkaClient.pause(100);
            output = run(standby, command).output();
        }
        assertThat(output).contains(text);
        return output;
    }

    private static void must(OneBroker cluster, String command) {
        Result result = run(cluster, command);
        assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
    }

    private static Result run(OneBroker cluster, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int exit = Flotilla.run(
                InputStream.nullInputStream(), out, out, (command + " -b " + cluster.address()).split(" "));
        return new Result(exit, out.toString(UTF_8));
    }
}
