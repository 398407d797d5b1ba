package io.flotilla.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.CommandFixture;
import io.flotilla.client.FakeKafka;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckCommandTest extends CommandFixture {
    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    Path dir;

    @Test
    void namesWhatAUserMayNotRead() throws Exception {
        Map<String, String> secured = Map.of(
                "sasl.enabled.mechanisms", "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config", MODULE + "user_admin=\"pw\" user_guest=\"pw\";",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:admin");
        try (OneBroker source = OneBroker.start(dir.resolve("data"), "SASL_PLAINTEXT", secured)) {
            String admin = " -b " + source.address() + " --command-config " + login("admin");
            String check = "mirror check --source " + source.address() + " --json --source-config ";
            run(0, "topic create orders" + admin);
            run(0, "topic create hidden" + admin);
            run(0, "acl create --user guest --topic orders --operation describe" + admin);

            JsonNode all = json(0, check + login("admin"));
            assertThat(all.get("topics").asInt()).isEqualTo(2);
            assertThat(all.get("disk").get("brokers").asInt()).isEqualTo(3);
            assertThat(findings(all)).anyMatch(line -> line.matches("note acl-copied .*guest.*orders.*"));

            JsonNode little = json(1, check + login("guest"));
            assertThat(little.get("disk").isNull()).isTrue();
            assertThat(findings(little)).contains("problem missing-right [\"orders\"]");
            assertThat(little.findValuesAsText("problem").toString())
                    .contains("ACLs", "SCRAM users", "quotas", "broker settings", "settings of topics", "hide topics");
            assertThat(little.findValuesAsText("advice").toString())
                    .contains("DESCRIBE on the cluster", "DESCRIBE_CONFIGS on these topics")
                    .contains("`flotilla acl create --user guest --operation DESCRIBE --cluster`")
                    .contains("`flotilla acl create --user guest --operation READ --topic TOPIC`")
                    .contains("`flotilla acl create --user guest --operation ALTER_CONFIGS --topic TOPIC`");

            run(0, "acl create --user guest --topic orders --operation read,alter_configs" + admin);
            assertThat(findings(json(1, check + login("guest")))).noneMatch(line -> line.startsWith("problem"));

            run(1, "mirror check --source " + source.address());
            assertThat(err()).contains("requires a login", "--source-config");
        }
    }

    @Test
    void groupsThousandsOfTopicsOfAnOldCluster() throws IOException {
        try (FakeKafka old = new FakeKafka()) {
            List<String> names = Stream.concat(
                            Stream.of("a.b", "a_b"), IntStream.range(0, 5000).mapToObj(i -> "t" + i))
                    .toList();
            answerAsOldKafka(old, names);
            run(1, "mirror check --source " + old.bootstrap());
        }
        assertThat(out().lines()).hasSizeLessThan(100);
        assertThat(out())
                .contains("5002 topics", "2 replicas survive no failure", "and 4994 more")
                .contains("log.message.timestamp.after.max.ms=9223372036854775807", "offsets.retention.minutes=1440")
                .contains("PROBLEM: With delete.retention.ms=100,")
                .contains("a.b and a_b")
                .contains("does not copy the topic setting vendor.magic", "These topics are tiered")
                .contains("Delegation tokens", "Flotilla loads no plugin classes.\n  create.topic.policy.class.name")
                .contains("no effect here.\n  zookeeper.connect", "UNCHECKED: Could not read ACLs");
    }

    @Test
    void wrongUsageAndAnAbsentSourceSayWhatToDo() throws IOException {
        run(2, "mirror check");
        assertThat(err()).contains("--source HOST:PORT");
        run(2, "mirror check --source 127.0.0.1:1 --topics (");
        assertThat(err()).contains("--topics is not a valid regular expression");
        run(1, "mirror check --source " + FreePorts.address());
        assertThat(err()).contains("cannot connect", "check --source").doesNotContain("--bootstrap");
    }

    private static void answerAsOldKafka(FakeKafka old, List<String> names) {
        int port = Integer.parseInt(old.bootstrap().substring("127.0.0.1:".length()));
        MetadataResponse.Partition partition = MetadataResponse.Partition.builder()
                .leaderId(1)
                .replicaNodes(List.of(1, 2))
                .build();
        old.on(
                ApiKey.METADATA,
                MetadataRequest.class,
                request -> MetadataResponse.builder()
                        .brokers(List.of(new MetadataResponse.Broker(1, "127.0.0.1", port, null)))
                        .topics(names.stream()
                                .map(name -> MetadataResponse.Topic.builder()
                                        .name(name)
                                        .partitions(List.of(partition))
                                        .build())
                                .toList())
                        .build());
        old.on(
                ApiKey.DESCRIBE_CONFIGS,
                DescribeConfigsRequest.class,
                request -> new DescribeConfigsResponse(
                        0,
                        request.resources().stream()
                                .map(CheckCommandTest::settings)
                                .toList()));
    }

    private static DescribeConfigsResponse.Resource settings(DescribeConfigsRequest.Resource resource) {
        List<DescribeConfigsResponse.Config> configs = resource.resourceName().equals("1")
                ? List.of(
                        setting("offsets.retention.minutes", "1440", 5),
                        setting("zookeeper.connect", "zk:2181", 4),
                        setting("delegation.token.secret.key", null, 4),
                        setting("create.topic.policy.class.name", "example.Policy", 4))
                : List.of(
                        setting("message.timestamp.difference.max.ms", "9223372036854775807", 5),
                        setting("cleanup.policy", "compact", 1),
                        setting("delete.retention.ms", "100", 4),
                        setting("vendor.magic", resource.resourceName(), 1),
                        setting("remote.storage.enable", "true", 1));
        return new DescribeConfigsResponse.Resource(
                (short) 0, null, resource.resourceType(), resource.resourceName(), configs);
    }

    private static DescribeConfigsResponse.Config setting(String name, String value, int source) {
        return DescribeConfigsResponse.Config.builder()
                .name(name)
                .value(value)
                .configSource((byte) source)
                .build();
    }

    private static List<String> findings(JsonNode report) {
        List<String> lines = new ArrayList<>();
        report.get("findings")
                .forEach(each -> lines.add(
                        each.get("level").asText() + " " + each.get("kind").asText() + " " + each.get("names")));
        return lines;
    }

    private Path login(String user) throws IOException {
        return Files.writeString(
                dir.resolve(user + ".properties"),
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%susername=\"%s\" password=\"pw\";"
                        .formatted(MODULE, user));
    }

    private JsonNode json(int exitCode, String command) throws IOException {
        run(exitCode, command);
        return new ObjectMapper().readTree(out());
    }

    private void run(int exitCode, String command) {
        out.reset();
        err.reset();
        assertThat(flotilla(command.split(" ", -1))).as(() -> out() + err()).isEqualTo(exitCode);
    }
}
