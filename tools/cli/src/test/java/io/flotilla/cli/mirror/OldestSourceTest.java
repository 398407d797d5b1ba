package io.flotilla.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.cli.Flotilla;
import io.flotilla.testing.Await;
import io.flotilla.wire.frame.ApiKey;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole migration from a source that offers the lowest accepted version of every request, and no other request. */
@Tag("full")
class OldestSourceTest extends CommandFixture {
    private static final Map<ApiKey, Integer> LOWEST = Map.ofEntries(
            Map.entry(ApiKey.API_VERSIONS, 3),
            Map.entry(ApiKey.SASL_HANDSHAKE, 1),
            Map.entry(ApiKey.SASL_AUTHENTICATE, 0),
            Map.entry(ApiKey.METADATA, 7),
            Map.entry(ApiKey.FETCH, 10),
            Map.entry(ApiKey.LIST_OFFSETS, 4),
            Map.entry(ApiKey.OFFSET_FOR_LEADER_EPOCH, 2),
            Map.entry(ApiKey.DESCRIBE_CONFIGS, 1),
            Map.entry(ApiKey.LIST_GROUPS, 0),
            Map.entry(ApiKey.DESCRIBE_GROUPS, 0),
            Map.entry(ApiKey.OFFSET_FETCH, 7),
            Map.entry(ApiKey.DESCRIBE_ACLS, 1));

    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String LOGIN = MODULE + "username=\"admin\" password=\"pw\";";
    private static final String AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir
    Path dir;

    @Test
    void isCopiedAndPromotedWhileAnOlderOneIsRefused() throws Exception {
        Path login = Files.writeString(
                dir.resolve("old.properties"),
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=" + LOGIN);
        try (OldVersionsProxy proxy = new OldVersionsProxy();
                OneBroker source = startSource(proxy);
                OneBroker mirror = startMirror(proxy)) {
            proxy.forwardTo(source.address());
            String there = " -b " + proxy.address() + " --command-config " + login;
            String here = " -b " + mirror.address();
            String direct = " --source " + proxy.address() + " --source-config " + login;
            run(0, "topic create orders --partitions 1" + there);
            run(0, "produce orders" + there);
            run(0, "group seek billing --create consumer --topic orders --to-end" + there);
            run(0, "acl create --user guest --topic orders --operation read" + there);

            proxy.versions.putAll(LOWEST);
            proxy.versions.put(ApiKey.FETCH, 9);
            assertThat(run(1, "mirror check" + direct)).contains("PROBLEM: The source lacks version 10 of Fetch");
            assertThat(run(1, "mirror create old --topics orders" + here)).contains("lacks version 10 of Fetch");

            proxy.versions.putAll(LOWEST);
            assertThat(run(1, "mirror check" + direct))
                    .contains("no topic ids", "UNCHECKED: Could not read quotas")
                    .doesNotContain("PROBLEM", "Could not read groups");
            assertThat(run(0, "mirror create old --topics orders --groups .* --acls" + here))
                    .contains("no topic ids");
            Await.until(
                    "the first record is copied",
                    () -> run(0, "mirror status" + here).contains("caught up"));
            proxy.versions.put(ApiKey.PRODUCE, 7);
            proxy.versions.put(ApiKey.INIT_PRODUCER_ID, 1);
            run(0, "produce orders" + there);
            run(0, "mirror promote old --yes" + here);

            assertThat(run(0, "mirror verify old" + here)).contains("Compared 2 records");
            assertThat(run(0, "mirror verify old" + direct + here)).contains("Compared 2 records");
            assertThat(run(0, "group describe billing" + here)).containsPattern("orders +0 +1 +2 ");
            assertThat(run(0, "acl list" + here)).contains("guest");
        }
    }

    private OneBroker startSource(OldVersionsProxy proxy) throws Exception {
        return OneBroker.start(
                dir.resolve("old"),
                "SASL_PLAINTEXT",
                Map.of(
                        "advertised.listeners",
                        "SASL_PLAINTEXT://" + proxy.address(),
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        MODULE + "user_admin=\"pw\";",
                        "authorizer.class.name",
                        AUTHORIZER,
                        "super.users",
                        "User:admin",
                        "offsets.topic.num.partitions",
                        "1"));
    }

    private OneBroker startMirror(OldVersionsProxy proxy) throws Exception {
        return OneBroker.start(
                dir.resolve("new"),
                "PLAINTEXT",
                Map.of(
                        "mirror.link.old.bootstrap.servers", proxy.address(),
                        "mirror.link.old.security.protocol", "SASL_PLAINTEXT",
                        "mirror.link.old.sasl.mechanism", "PLAIN",
                        "mirror.link.old.sasl.jaas.config", LOGIN,
                        "mirror.sync.interval.ms", "100",
                        "mirror.promotion.quiet.ms", "100",
                        "authorizer.class.name", AUTHORIZER,
                        "super.users", "User:ANONYMOUS",
                        "offsets.topic.num.partitions", "1"));
    }

    /** Runs a command whose input is one record. */
    private String run(int exitCode, String command) {
        out.reset();
        int exit = Flotilla.run(new ByteArrayInputStream(new byte[] {'a', '\n'}), out, out, command.split(" ", -1));
        assertThat(exit).as(() -> command + "\n" + out()).isEqualTo(exitCode);
        return out();
    }
}
