package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.wire.frame.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations that were written for Kafka. */
class KafkaFilesTest {
    @Test
    void theStockFileOfKafka4IsAClusterOfOne() {
        BrokerConfig config = config("""
                process.roles=broker,controller
                controller.quorum.bootstrap.servers=localhost:9093
                listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                inter.broker.listener.name=PLAINTEXT
                advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
                num.recovery.threads.per.data.dir=2
                share.coordinator.state.topic.min.isr=1
                transaction.state.log.min.isr=1
                transaction.state.log.replication.factor=1
                log.retention.hours=168
                """);

        assertThat(config.isOnlyVoter()).isTrue();
        assertThat(config.listeners().advertised()).hasToString("[PLAINTEXT://localhost:9092]");
        assertThat(config.warning().orElseThrow())
                .hasLineCount(1)
                .contains("transaction.state.log.min.isr (transaction state is committed")
                .contains("share.coordinator.state.topic.min.isr", "num.recovery.threads.per.data.dir")
                .doesNotContain("log.retention.hours", "listener");
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1", "fd00::", "fd00:0:0:0:0:0:0:7", "::ffff:10.0.0.7", "fe80::1%eth0"})
    void anIpv6AddressNeedsNoBrackets(String host) {
        BrokerConfig config = config(
                "listeners=PLAINTEXT://:::9092 advertised.listeners=PLAINTEXT://%1$s:9092 controller.quorum.voters=1@%1$s:9092"
                        .formatted(host));

        assertThat(config.listeners().advertised()).hasToString("[PLAINTEXT://[" + host + "]:9092]");
        assertThat(config.voters().get(1).host()).isEqualTo(host);
    }

    @Test
    void overridesNameHostsAsInKafka() {
        BrokerConfig config = config(
                "max.connections.per.ip=0 max.connections.per.ip.overrides=gate-1.example:100,::1:5,[fd00::7]:0,");

        assertThat(config.get(BrokerProperties.MAX_CONNECTIONS_OVERRIDES))
                .isEqualTo(Map.of("gate-1.example", 100, "::1", 5, "fd00::7", 0));
        assertThat(config.warning()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "quota.producer.default, 9223372036854775807, 1000000, flotilla quota create",
        "quota.consumer.default, 9223372036854775807, 1000000, flotilla quota create",
        "log.message.timestamp.difference.max.ms, 9223372036854775807, 1000, log.message.timestamp.before.max.ms",
        "group.share.max.groups, 10, 3, ACLs",
        "transaction.state.log.min.isr, 2, 3, transaction.state.log.replication.factor=5",
        "share.coordinator.state.topic.min.isr, 2, 3, share.coordinator.state.topic.replication.factor=5",
        "max.connections.per.ip, 2147483647, 0, max.connections.per.ip.overrides"
    })
    void aLimitThatWouldNotHoldIsRefusedWithWhatToUseInstead(String name, String kafkas, String limit, String advice) {
        assertThat(config(name + "=" + kafkas).nodeId()).isEqualTo(1);
        assertThatThrownBy(() -> config(name + "=" + limit)).hasMessageContainingAll(name, advice);
    }

    @Test
    void aMajorityOfFiveMeetsAMinimumOfThree() {
        assertThat(config("transaction.state.log.min.isr=3 transaction.state.log.replication.factor=5")
                        .nodeId())
                .isEqualTo(1);
    }

    @Test
    void aFileOfTheZooKeeperEraHasItsBrokerId() {
        BrokerConfig config = BrokerConfig.of(Map.of("broker.id", "0", "zookeeper.connect", "localhost:2181"));

        assertThat(config.nodeId()).isZero();
        assertThat(config.warning().orElseThrow())
                .startsWith("This broker forms a cluster of its own")
                .contains("zookeeper.connect", "only if controller.quorum.voters names them");
    }

    @ParameterizedTest
    @ValueSource(strings = {"default.replication.factor", "offsets.topic.replication.factor"})
    void oneOfSeveralZooKeeperBrokersNeedsVoters(String factor) {
        Map<String, String> file = new TreeMap<>(Map.of("broker.id", "2", "zookeeper.connect", "zk:2181", factor, "1"));
        assertThat(BrokerConfig.of(file).firstStartProblem()).isEmpty();

        file.put(factor, "3");
        assertThat(BrokerConfig.of(file).firstStartProblem().orElseThrow())
                .contains(factor, "controller.quorum.voters", "remove zookeeper.connect");

        file.put("controller.quorum.voters", "1@127.0.0.1:9093");
        assertThat(BrokerConfig.of(file).firstStartProblem()).isEmpty();
        assertThat(BrokerConfig.of(file).warning().orElseThrow()).doesNotContain("of its own");
    }

    @Test
    void onlySettingsWithoutEffectCauseAWarning() {
        assertThat(config(
                                "num.partitions=3 ssl.client.auth=none authorizer.class.name= security.inter.broker.protocol=PLAINTEXT")
                        .warning())
                .isEmpty();
        assertThat(config("unclean.leader.election.enable=true").warning().orElseThrow())
                .contains("unclean.leader.election.enable", "does nothing");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.client.auht",
                "security.providers",
                "listener.name.sasl_ssl.sasl.unknown",
                "create.topic.policy.class.name",
                "metric.reporters",
                "confluent.authorizer.access.rule.providers"
            })
    void aSettingThatIsUnsafeToIgnoreIsRefusedWithoutItsValue(String name) {
        assertThatThrownBy(() -> config(name + "=\"secret\""))
                .hasMessageContainingAll(name, "unsafe")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            socket.request.max.bytes=1048576000 | queued.max.request.bytes     | 1048576000
            message.max.bytes=500000000         | socket.request.max.bytes     | 501048576
            message.max.bytes=500000000         | queued.max.request.bytes     | 501048576
            queued.max.request.bytes=5000000    | socket.request.max.bytes     | 5000000
            queued.max.request.bytes=-1 socket.request.max.bytes=1048576000 | queued.max.request.bytes | 1048576000
            socket.request.max.bytes=65536      | socket.request.max.bytes     | 65536
            group.max.session.timeout.ms=1000   | group.min.session.timeout.ms | 1000
            raft.election.timeout.ms=150        | raft.heartbeat.interval.ms   | 75
            raft.heartbeat.interval.ms=1000     | raft.election.timeout.ms     | 2000
            """)
    void aLimitThatIsNotSetAdapts(String settings, String limit, String value) {
        Object adapted = config(settings).get(BrokerProperties.all().get(limit));
        assertThat(adapted).hasToString(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            message.max.bytes=2000000 socket.request.max.bytes=1000000         | is more than socket.request.max.bytes
            message.max.bytes=2000000 queued.max.request.bytes=1000000         | is more than queued.max.request.bytes
            socket.request.max.bytes=2000000 queued.max.request.bytes=1000000  | is more than queued.max.request.bytes
            raft.heartbeat.interval.ms=200 raft.election.timeout.ms=150        | more than half of raft.election.timeout.ms, 75
            broker.id=2                                                        | differs from node.id
            transaction.state.log.min.isr=long                                 | must be a whole number
            controller.quorum.bootstrap.servers=localhost:9092,localhost:9192  | set controller.quorum.voters
            controller.quorum.bootstrap.servers=localhost:9093                 | set controller.quorum.voters
            listeners=PLAINTEXT://:1 advertised.listeners=PLAINTEXT://a:1 controller.quorum.bootstrap.servers=b:1 | set controller.quorum.voters
            listeners=PLAINTXT://a:1                                           | add PLAINTXT:PLAINTEXT to
            listeners=A://a:1 listener.security.protocol.map=A:SASL_PLAINTEXT sasl.enabled.mechanisms= | OAUTHBEARER and GSSAPI
            listener.name.SSL.ssl.client.auth=required                         | names no listener
            listener.security.protocol.map=A:TLS                               | 'TLS' is not a security protocol
            advertised.listeners=OUTSIDE://a:1                                 | OUTSIDE is not in listeners
            inter.broker.listener.name=INSIDE                                  | INSIDE is not in listeners
            controller.listener.names=PLAINTEXT                                | has only controller listeners
            listeners=PLAINTEXT://a:1,C://:1 controller.listener.names=C       | share a port
            listeners=PLAINTEXT://a:1,C://:2 controller.listener.names=C inter.broker.listener.name=C | C is a controller listener
            """)
    void settingsThatContradictEachOtherAreRefused(String settings, String message) {
        assertThatThrownBy(() -> config(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .message()
                .hasLineCount(1);
    }

    @Test
    void eachListenerServesClientsOrBrokersOrBoth() {
        Listeners listeners = config("""
                listeners=outside://0.0.0.0:9094,INSIDE://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093
                advertised.listeners=INSIDE://broker:9092,OUTSIDE://example.com:19094,
                listener.security.protocol.map=Inside:plaintext,OUTSIDE:PLAINTEXT
                inter.broker.listener.name=inside
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@broker:9093
                """).listeners();

        assertThat(listeners.advertised()).hasToString("[OUTSIDE://example.com:19094, INSIDE://broker:9092]");
        assertThat(listeners.interBroker().name()).isEqualTo("INSIDE");
        assertThat(listeners.all())
                .filteredOn(ListenerConfig::servesBrokers)
                .extracting(ListenerConfig::name)
                .containsExactly("INSIDE", "CONTROLLER");
    }

    @Test
    void anEmptyAdvertisedHostIsTheHostName() throws UnknownHostException {
        HostPort expected = new HostPort(InetAddress.getLocalHost().getCanonicalHostName(), 9092);

        assertThat(config("advertised.listeners=PLAINTEXT://:9092").advertised())
                .isEqualTo(expected);
        assertThat(config("listeners=PLAINTEXT://:9092").advertised()).isEqualTo(expected);
    }

    /** Reads settings that white space separates, for node 1. */
    private static BrokerConfig config(String settings) {
        Map<String, String> properties = new TreeMap<>(Map.of("node.id", "1"));
        for (String setting : settings.strip().split("\\s+", -1)) {
            String[] sides = setting.split("=", 2);
            properties.put(sides[0], sides[1]);
        }
        return BrokerConfig.of(properties);
    }
}
