package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.NearestName;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConfigTest {
    @TempDir
    Path dir;

    @Test
    void nodeIdAloneIsAClusterOfOne() {
        BrokerConfig config = BrokerConfig.of(Map.of("node.id", "7"));

        assertThat(config.nodeId()).isEqualTo(7);
        assertThat(config.listener()).isEqualTo(new HostPort("127.0.0.1", 9092));
        assertThat(config.advertised()).isEqualTo(config.listener());
        assertThat(config.voters()).containsOnlyKeys(7).containsValue(config.advertised());
        assertThat(config.eventLoops()).isPositive();
        assertThat(config.get(BrokerProperties.BROKER_RACK)).isNull();
        assertThat(config.get(BrokerProperties.NUM_PARTITIONS)).isEqualTo(1);
        assertThat(config.explicit()).containsOnlyKeys("node.id");
    }

    @Test
    void aFileIsReadAsPropertiesAreAndOverridesReplaceIt() throws IOException {
        Path file = file(
                "# a comment \\",
                "node.id = 2",
                "listeners: PLAINTEXT://:9093",
                "advertised.listeners=PLAINTEXT://[::1]:9093",
                "controller.quorum.voters=1@localhost:9092,\\",
                "    2@[::1]:9093",
                "log.dirs = a, b",
                "num.partitions=3",
                "broker.rack=z\\u00fcrich-1");

        BrokerConfig config = BrokerConfig.load(file, Map.of("num.partitions", "4"));

        assertThat(config.listener()).isEqualTo(new HostPort("", 9093));
        assertThat(config.advertised()).isEqualTo(new HostPort("::1", 9093));
        assertThat(config.voters()).containsOnlyKeys(1, 2).containsEntry(1, new HostPort("localhost", 9092));
        assertThat(config.logDirs())
                .containsExactly(Path.of("a").toAbsolutePath(), Path.of("b").toAbsolutePath());
        assertThat(config.get(BrokerProperties.NUM_PARTITIONS)).isEqualTo(4);
        assertThat(config.get(BrokerProperties.BROKER_RACK)).isEqualTo("zürich-1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            num.partitions            | 0                        | '0' is not allowed; must be 1 to 10000
            num.partitions            | many                     | 'many' is not allowed; must be 1 to 10000
            num.partitions            | 3000000000               | '3000000000' is not allowed; must be 1 to 10000
            log.retention.ms          | -2                       | '-2' is not allowed; must be -1 or more
            write.caching             | yes                      | 'yes' is not allowed; must be true or false
            log.cleanup.policy        | compact,shrink           | must be a comma-separated list of delete or compact, or empty
            log.message.timestamp.type| CreationTime             | must be CreateTime
            process.roles             | controller               | there are no separate controllers
            log.dir                   | ``                       | must not be empty
            listeners                 | SSL://127.0.0.1:9092     | listener SSL uses SSL
            listeners                 | PLAINTEXT://127.0.0.1    | has no port
            listeners                 | PLAINTEXT://fd00::1      | an IPv6 address needs a port too
            listeners                 | PLAINTEXT://h:70000      | '70000' is not a port
            listeners                 | PLAINTEXT://a:1,PLAINTEXT://b:2 | PLAINTEXT appears twice
            controller.quorum.voters  | 127.0.0.1:9092           | must be id@host:port
            controller.quorum.voters  | 1@a:1,1@b:1              | this id stands twice
            controller.quorum.voters  | 1@a:1,2@a:1              | a:1 stands twice
            controller.quorum.voters  | x@a:1                    | 'x' is not a node id
            controller.quorum.voters  | 1@0.0.0.0:9092           | must name a host and port others can connect to
            log.dirs                  | a,,b                     | has an empty directory name
            log.dirs                  | a,a                      | names a directory twice
            """)
    void aMalformedValueIsRefusedWithWhatIsAllowed(String name, String value, String message) {
        assertThat(problems(Map.of("node.id", "1", name, value)))
                .singleElement()
                .asString()
                .contains(name)
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            num.partition             | did you mean num.partitions?
            log.segmet.byts           | did you mean log.segment.bytes?
            auto.create.topic.enable  | did you mean auto.create.topics.enable?
            Node.id                   | did you mean node.id?
            replica.fetch.max.byte    | did you mean replica.fetch.max.bytes?
            zookeeper.conect          | did you mean zookeeper.connect?
            KAFKA_NUM_PARTITIONS      | did you mean num.partitions?
            cleanup.polcy             | did you mean log.cleanup.policy?
            something.else            | docs/reference/configuration.md lists all of them
            """)
    void anUnknownPropertyIsRefusedWithTheNearestName(String name, String hint) {
        assertThat(problems(Map.of("node.id", "1", name, "1")))
                .singleElement()
                .asString()
                .contains("unknown property " + name)
                .contains(hint);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listeners                  | PLAINTEXT://0.0.0.0:9092 | listeners: clients cannot connect to 0.0.0.0:9092
            advertised.listeners       | PLAINTEXT://[::]:9092    | advertised.listeners: clients cannot connect to [::]:9092
            controller.quorum.voters   | 1@h:1,3@h:2              | gives this broker the address h:1
            queued.max.request.bytes   | 1000                     | is more than queued.max.request.bytes, 1000
            """)
    void valuesThatDoNotGoTogetherAreRefused(String name, String value, String message) {
        assertThat(problems(Map.of("node.id", "1", name, value)))
                .singleElement()
                .asString()
                .contains(message);
    }

    @Test
    void thereMayBeMoreReplicasThanVotersBecauseBrokersJoinLater() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "2",
                "controller.quorum.voters", "1@b1:9092",
                "default.replication.factor", "3",
                "offsets.topic.replication.factor", "3"));
        assertThat(config.get(BrokerProperties.DEFAULT_REPLICATION_FACTOR)).isEqualTo(3);
    }

    @Test
    void brokersMayReachABrokerOnAllInterfacesByAnotherNameThanClients() {
        Map<String, String> values = new TreeMap<>(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://:9092",
                "advertised.listeners", "PLAINTEXT://public:19092",
                "controller.quorum.voters", "1@inside:9092"));
        BrokerConfig config = BrokerConfig.of(values);
        assertThat(config.advertised()).hasToString("public:19092");
        assertThat(config.voters().get(1)).hasToString("inside:9092");

        values.put("controller.quorum.voters", "1@inside:9093");
        assertThat(problems(values)).singleElement().asString().contains("gives this broker the address inside:9093");
    }

    @Test
    void everyProblemIsNamedWithItsLine() throws IOException {
        Path file = file(
                "num.partitions=0",
                "",
                "num.partiton=1",
                "listeners=\\",
                "  x",
                "write.caching=true",
                "write.caching=false");

        ConfigException refused = catchThrowableOfType(
                ConfigException.class, () -> BrokerConfig.load(file, Map.of("fetch.max.bytes", "x")));

        assertThat(refused.problems())
                .satisfiesExactlyInAnyOrder(
                        problem -> assertThat(problem).startsWith(file + ":1: num.partitions: "),
                        problem -> assertThat(problem).startsWith(file + ":3: unknown property num.partiton; did"),
                        problem -> assertThat(problem).startsWith(file + ":4: listeners: "),
                        problem -> assertThat(problem).startsWith(file + ":7: write.caching: is set a second time"),
                        problem -> assertThat(problem).startsWith("override: fetch.max.bytes: "),
                        problem -> assertThat(problem).startsWith(file + ": node.id must be set"));
    }

    @Test
    void aBrokenEscapeIsAProblemOfItsLine() throws IOException {
        Path file = file("node.id=1", "broker.rack=\\u00zz");

        assertThatThrownBy(() -> BrokerConfig.load(file, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(file + ":2: ");
    }

    @Test
    void onlyAClearlyNearerNameIsSuggested() {
        List<String> names = List.of("topic", "produce", "consume");

        assertThat(NearestName.of("topci", names)).isEqualTo("topic");
        assertThat(NearestName.of("porduce", names)).isEqualTo("produce");
        assertThat(NearestName.of("cluster", names)).isNull();
        assertThat(NearestName.distance("", "abc")).isEqualTo(3);
        assertThat(NearestName.distance("ab", "ba")).isEqualTo(1);
    }

    private Path file(String... lines) throws IOException {
        return Files.write(dir.resolve("server.properties"), List.of(lines));
    }

    @Test
    void aCordonMustNameALogDirectory() {
        assertThat(problems(Map.of("node.id", "1", "log.dirs", "/a,/b", "cordoned.log.dirs", "/c")))
                .singleElement()
                .asString()
                .contains("names /c");
        assertThat(BrokerConfig.of(Map.of("node.id", "1", "log.dirs", "/a,/b", "cordoned.log.dirs", "/b/"))
                        .logDirs())
                .hasSize(2);
    }

    private static List<String> problems(Map<String, String> properties) {
        ConfigException refused = catchThrowableOfType(ConfigException.class, () -> BrokerConfig.of(properties));
        assertThat(refused).isNotNull();
        return refused.problems();
    }
}
