package io.flotilla.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.cli.CommandFixture;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code apply} and {@code export} against one broker with an authorizer. Each test has its own broker, because the leak check
 * would wait seconds for a running one to release its buffers.
 */
class ApplyTest extends CommandFixture {
    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    Path dir;

    private Broker broker;
    private String address;

    @BeforeEach
    void startBroker() throws Exception {
        address = FreePorts.address();
        broker = Broker.start(
                BrokerConfig.of(Map.of(
                        "node.id",
                        "1",
                        "log.dirs",
                        "/data",
                        "metrics.listener",
                        FreePorts.address(),
                        "listeners",
                        "SASL_PLAINTEXT://" + address,
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        MODULE + "user_admin=\"secret\" user_ops=\"secret\" user_team=\"secret\";",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:admin")),
                new MemoryFileSystem());
        broker.ready().get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stopBroker() {
        broker.shutdown();
    }

    @Test
    @Tag("full")
    void aFileIsShownThenAppliedAndExportedUnchanged() {
        String file = """
                scope: [a-]

                topics:
                  a-orders:
                    partitions: 2
                    replication-factor: 1
                    settings:
                      retention.ms: 7d

                acls:
                  - principal: User:alice
                    topic-prefix: a-
                    allow: [read]
                    deny: [write]

                quotas:
                  - user: a-app
                    producer_byte_rate: 1MiB
                """;
        expect(0, "admin", file, "");
        assertThat(out())
                .containsSubsequence(
                        "+ acl deny", "+ topic a-orders", "retention.ms: 7d", "~ quota", "+ acl allow", "4 changes");
        expect(3, "admin", file, "--check");
        expect(0, "admin", file, "--yes");
        expect(0, "admin", file, "--check --prune topics,settings,acls,quotas");
        assertThat(export("admin", "a-")).isEqualTo(file);

        expect(0, "admin", file.replace("7d", "1h").replace("partitions: 2", "partitions: 3"), "--yes");
        assertThat(out())
                .contains("retention.ms: 7d -> 1h", "! a lower retention.ms deletes records", "partitions: 2 -> 3");
        expect(1, "admin", file, "--yes");
        assertThat(err()).contains("cannot shrink to 2");
        expect(3, "admin", "topics: {a-orders: {replication-factor: 3}}", "--yes");
        assertThat(out()).contains("flotilla topic alter a-orders --replication-factor 3");
    }

    @Test
    void oneDocumentsTopicsAreNoGroundForPruningAnothersWholeScope() {
        expect(0, "admin", "topics: {a-1: {}, b-1: {}, b-2: {}, c-1: {}}", "--yes");
        String first = "scope: a-\ntopics: {a-1: {}}\n---\nscope: b-\n";
        expect(1, "admin", first, "--yes --prune topics");
        assertThat(err()).contains("no topics in the scope [b-]", "Nothing was changed");

        expect(0, "admin", first + "---\ntopics: {b-1: {}}", "--yes --prune topics");
        assertThat(export("admin", "b-")).contains("b-1").doesNotContain("b-2");
        assertThat(export("admin", "c-")).contains("c-1");
    }

    @Test
    void aDeadLetterTopicWithoutWriteStopsTheFileBeforeAnyChange() {
        String rights = """
                acls:
                  - {principal: "User:team", group-prefix: t-, allow: [all]}
                  - {principal: "User:team", topic-prefix: t-, allow: [create, describe, alter-configs]}
                """;
        String file = """
                topics: {t-dlq: {settings: {errors.deadletterqueue.group.enable: true}}}
                groups: {t-workers: {settings: {errors.deadletterqueue.topic.name: t-dlq}}}
                """;
        expect(0, "admin", rights, "--yes");
        expect(1, "team", file, "--yes");
        assertThat(err()).contains("--operation WRITE --topic t-dlq", "Nothing was changed");

        expect(0, "admin", rights.replace("create,", "create, write,"), "--yes");
        expect(0, "team", file, "--yes");
    }

    @Test
    void groupSettingsAreAppliedAfterTheirTopicsAndPrunedOnRequest() {
        String file = """
                topics: {dlq.g: {settings: {errors.deadletterqueue.group.enable: true}}}
                groups:
                  g-workers:
                    settings:
                      errors.deadletterqueue.topic.name: dlq.g
                      share.record.lock.duration.ms: 20s
                """;
        expect(0, "admin", file, "--yes");
        String copies = "      errors.deadletterqueue.copy.record.enable: true\n";
        assertThat(export("admin", "g-")).contains(copies);
        assertThat(export("admin", "g-").replace(copies, "")).endsWith(file.substring(file.indexOf("groups:")));
        expect(0, "admin", file, "--check --prune groups");
        expect(1, "admin", file.replace("20s", "1s"), "");
        expect(1, "team", "groups: {g-workers: }", "");
        assertThat(err()).contains("needs DESCRIBE_CONFIGS");

        expect(0, "admin", "groups: {g-other: }", "--check");
        expect(0, "admin", "groups: {g-other: }", "--yes --prune groups");
        assertThat(export("admin", "g-")).doesNotContain("g-workers");
    }

    @Test
    void oneRefusedChangeStopsAll() {
        expect(1, "admin", """
                topics: {b-good: , b-bad: {settings: {retention.mss: 1}}, b-x.y: , b-x_y: }
                acls: [{principal: "User:b", topic: b-good, deny: read, host: example}]
                quotas: [{user: b-app, connection_creation_rate: 1}]
                """, "--yes");
        assertThat(err())
                .contains(
                        "did you mean retention.ms",
                        "differ only in",
                        "from example",
                        "connection_creation_rate",
                        "Nothing was changed");
        assertThat(export("admin", "b-")).isEqualTo("scope: [b-]\n");
    }

    @Test
    void pruningDeletesOnlyWhatItIsToldTo() {
        expect(0, "admin", """
                topics: {c-kept: {settings: {segment.ms: 1h, deletion.protection: true}}, c-old: , cc: , _schemas: , c-safe: {settings: {deletion.protection: true}}}
                acls: [{principal: "User:c", topic: c-kept, allow: [read, write], deny: alter}]
                quotas: [{user: c-app, producer_byte_rate: 1, consumer_byte_rate: 2}]
                """, "--yes");
        String smaller = """
                topics: {c-kept: }
                acls: [{principal: "User:c", topic: c-kept, allow: read}]
                quotas: [{user: c-app, producer_byte_rate: 1}]
                """;
        expect(0, "admin", smaller, "--check");
        expect(1, "admin", "topics:\nacls: []", "--yes --prune topics,acls,quotas --scope c-");
        assertThat(err()).contains("has no topics", "has no acls", "has no quotas");

        expect(0, "admin", smaller, "--yes --prune topics,settings,acls,quotas --scope c- --scope _");
        assertThat(out())
                .containsSubsequence(
                        "segment.ms: 1h -> (default)",
                        "- quota",
                        "- topic c-old",
                        "- acl allow",
                        "- acl deny",
                        "= topic c-kept keeps deletion.protection=true",
                        "= topic c-safe",
                        "Applied 5 changes");
        assertThat(export("admin", "c"))
                .contains("cc:", "c-safe:")
                .doesNotContain("c-old", "segment.ms", "write", "consumer_byte_rate");
        assertThat(run("admin", "topic delete c-kept")).isOne();
        assertThat(err()).contains("is protected", "deletion.protection=false");
        assertThat(run("admin", "topic trim c-kept --before-offset 0"))
                .as(err())
                .isOne();
        assertThat(err()).contains("is protected", "deletion.protection=false");
    }

    @Test
    @Tag("full")
    void anIncompleteListingPrunesNothing() {
        expect(0, "admin", """
                topics: {d-seen: , d-hidden: }
                acls:
                  - {principal: "User:team", cluster: kafka-cluster, allow: describe}
                  - {principal: "User:team", topic: "*", allow: all}
                  - {principal: "User:team", topic: d-hidden, deny: describe}
                """, "--yes");
        String exported = export("team", "d-");
        assertThat(exported).contains("incomplete: [topics, quotas, groups]").doesNotContain("d-hidden:");
        expect(1, "admin", exported, "--yes --prune topics");
        assertThat(err()).contains("marked incomplete");
        expect(1, "team", "topics: {d-other: }", "--yes --prune topics --scope d-");
        assertThat(err()).contains("may be incomplete");
        assertThat(export("admin", "d-")).contains("d-seen:", "d-hidden:");
    }

    @Test
    @Tag("full")
    void aRerunContinuesAfterAFailureAndLockoutNeedsConsent() throws IOException {
        expect(0, "admin", """
                acls: [{principal: "User:ops", cluster: kafka-cluster, allow: alter}, {principal: "User:ops", topic-prefix: e-, allow: all}]
                """, "--yes");
        // The denial takes effect between the validation and the creation.
        String file = """
                topics: {e-1: , e-2: , e-3: }
                acls: [{principal: "User:ops", topic: e-2, deny: create}]
                """;
        expect(1, "ops", file, "--yes --json");
        JsonNode report = new ObjectMapper().readTree(out());
        assertThat(report.findValuesAsText("status")).containsExactly("done", "done", "failed", "pending");
        assertThat(err()).contains("Applied 2 of 4 changes");
        expect(0, "admin", file, "--yes");
        assertThat(out()).contains("Applied 2 changes");

        expect(1, "ops", file, "--yes --prune acls");
        assertThat(err()).contains("User:ops loses the right to manage ACLs", "--allow-lockout");
        expect(0, "ops", file, "--yes --prune acls --allow-lockout");
        assertThat(run("ops", "acl list")).isOne();
    }

    @Test
    void aGroupsDenialMayLockOutAndWarnsWhileNobodyHasGroups() {
        expect(1, "admin", "acls: [{principal: 'Group:ops', cluster: kafka-cluster, deny: alter}]", "--yes");

        assertThat(err()).contains("Group:ops loses the right to manage ACLs", "--allow-lockout");
        assertThat(out()).contains("ACLs for Group:ops match nobody", "sasl.oauthbearer.groups.claim.name");
    }

    @Test
    void topicRulesAreAppliedExportedAndRemoved() {
        String rules = "topic-rules: [{match: 'r\\..*', settings: {retention.ms: 1h .. 30d, write.caching: false}}]";
        expect(0, "admin", rules, "--yes");
        expect(0, "admin", rules, "--check");
        assertThat(run("admin", "export")).isZero();
        assertThat(out()).contains("topic-rules:", "1h..30d");
        expect(0, "admin", out(), "--check");
        assertThat(export("admin", "r.")).doesNotContain("topic-rules");

        String brief = "topics: {r.a: {settings: {retention.ms: 1s}}}";
        expect(1, "admin", brief + "\ntopic-rules: []", "--yes");
        assertThat(err()).contains("must be 3600000..2592000000, not 1000", "first apply the topic-rules alone");
        expect(1, "admin", "topic-rules:", "--yes");
        expect(1, "admin", "scope: r.\ntopic-rules: []", "--yes");
        expect(0, "admin", "topic-rules: []", "--yes");
        expect(0, "admin", brief, "");
    }

    @Test
    void onlyRefusesAFileWithAnythingOutsideItsPrefix() {
        String own = "topics: {s.new: }\n---\n";
        Map<String, String> outside = Map.ofEntries(
                Map.entry("topics: {b.x: }", "topic b.x"),
                Map.entry("topics: {s.x: {settings: {iceberg.table: b_x}}}", "iceberg.table=b_x"),
                Map.entry("topics: {s.x: {settings: {iceberg.table: s_b.x}}}", "iceberg.table=s_b.x"),
                Map.entry("groups: {b.g: }", "group b.g"),
                Map.entry("groups: {s.g: {settings: {errors.deadletterqueue.topic.name: dlq.b}}}", "name=dlq.b"),
                Map.entry("acls: [{principal: 'User:s', topic-prefix: s, allow: [read]}]", "on topic-prefix s"),
                Map.entry("acls: [{principal: 'User:s', group: '*', deny: [read]}]", "on group *"),
                Map.entry("acls: [{principal: 'User:s', cluster: kafka-cluster, allow: [alter]}]", "on cluster"),
                Map.entry("quotas: [{user: b, client-id: s.app, producer_byte_rate: 1}]", "quota user"),
                Map.entry("quotas: [{default-user: true, producer_byte_rate: 1}]", "quota default-user"),
                Map.entry("topic-rules: []", "topic-rules"),
                Map.entry("scope: [s., b.]", "scope b."));
        outside.forEach((part, named) -> {
            expect(1, "admin", own + part, "--yes --only s. --only kafka");
            assertThat(err()).contains("outside --only s.", named, "Nothing was changed");
        });
        assertThat(export("admin", "s.")).doesNotContain("s.new");
        expect(2, "admin", own, "--only s. --prune topics --scope b.");
    }

    @Test
    void onlyLimitsPruningAndAScopeWarnsOfChangesOutsideIt() {
        String both = "topics: {s.old: , b.x: }";
        expect(0, "admin", both, "--yes --prune topics --scope s.");
        assertThat(err()).contains("limits only pruning", "topic b.x").doesNotContain("topic s.old");
        expect(0, "admin", both, "--yes --prune topics --scope s.");
        assertThat(err()).doesNotContain("limits only pruning");
        expect(0, "admin", "scope: s.\ntopics: {b.x: {partitions: 2}}", "");
        assertThat(err()).contains("limits only pruning", "topic b.x");

        expect(0, "admin", """
                topics: {s.new: , dlq.s.jobs: {settings: {errors.deadletterqueue.group.enable: true}}}
                groups: {s.g: {settings: {errors.deadletterqueue.topic.name: dlq.s.jobs}}}
                acls: [{principal: 'User:b', topic-prefix: s., allow: [read]}]
                """, "--yes --prune topics --only s. --only dlq.s.");
        assertThat(export("admin", "s.")).contains("s.new").doesNotContain("s.old");
        assertThat(export("admin", "b.")).contains("b.x");
    }

    @Test
    void newTopicsThatExceedATotalTogetherAreRefusedBeforeAnyIsCreated() {
        expect(0, "admin", "topic-rules: [{match: 'sum-.*', total-partitions: 3}]", "--yes");
        expect(1, "admin", "topics: {sum-a: {partitions: 2}, sum-b: {partitions: 2}}", "--yes");
        assertThat(err()).contains("do not fit together", "total-partitions is 3");
        expect(0, "admin", "topics: {sum-c: {partitions: 2}, sum-d: {partitions: 1}}", "");
        expect(0, "admin", "topic-rules: []", "--yes");
    }

    private void expect(int exitCode, String user, String file, String options) {
        int found = run(user, "apply " + write("cluster.yaml", file) + " " + options);
        assertThat(found).as(out() + err()).isEqualTo(exitCode);
    }

    private String export(String user, String scope) {
        int found = run(user, "export --scope " + scope);
        assertThat(found).as(err()).isZero();
        return out();
    }

    private int run(String user, String command) {
        Path login = write("client.properties", """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.jaas.config=%susername="%s" password="secret";
                """.formatted(MODULE, user));
        out.reset();
        err.reset();
        return flotilla((command.strip() + " -b " + address + " --command-config " + login).split(" ", -1));
    }

    private Path write(String name, String text) {
        try {
            return Files.writeString(dir.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
