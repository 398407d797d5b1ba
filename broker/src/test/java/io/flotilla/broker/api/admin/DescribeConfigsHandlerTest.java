package io.flotilla.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import io.flotilla.wire.message.DescribeConfigsResponse.Synonym;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribeConfigsHandlerTest {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte GROUP = 32;

    private final AdminFixture cluster = new AdminFixture(Map.of("log.retention.hours", "24", "num.partitions", "3"));
    private final DescribeConfigsHandler handler =
            new DescribeConfigsHandler(cluster.config, cluster.metadata, cluster.loggers);

    @BeforeEach
    void createTopic() {
        cluster.create("t", 1, 1);
        set(TOPIC, "t", "segment.ms", "60000");
    }

    @Test
    void aTopicHasAllItsProperties() {
        List<Config> configs = describe(TOPIC, "t");
        assertThat(configs)
                .extracting(Config::name)
                .containsExactlyElementsOf(TopicProperties.all().keySet());
        assertThat(configs).allSatisfy(config -> {
            assertThat(config.value()).isNotNull();
            assertThat(config.readOnly()).isFalse();
            assertThat(config.isSensitive()).isFalse();
            assertThat(config.configType()).isPositive();
            assertThat(config.documentation()).isNotEmpty();
        });
    }

    @Test
    void showsReferencesAndResolvesNoneThatAClientSends(@TempDir Path dir) throws IOException {
        Files.writeString(dir.resolve("secret"), "hunter2");
        String reference = "${dir:" + dir + ":secret}";
        AdminFixture resolving = new AdminFixture(Map.of(
                "config.providers",
                "dir",
                "config.providers.dir.class",
                "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
                "ssl.key.password",
                reference,
                "super.users",
                "User:" + reference));
        var alter = new IncrementalAlterConfigsHandler(
                resolving.leader, resolving.sources, resolving.cordons, resolving.pauses, resolving.loggers);
        for (String key : List.of("config.providers", "config.providers.dir.class", "log.cleanup.policy")) {
            var change = new IncrementalAlterConfigsRequest.Resource(
                    BROKER, "0", List.of(new IncrementalAlterConfigsRequest.Config(key, (byte) 0, reference)));
            var answer = resolving.ask(alter, 1, new IncrementalAlterConfigsRequest(List.of(change), false));
            assertThat(answer.responses().get(0).errorMessage()).isNotEmpty().doesNotContain("hunter2");
        }

        DescribeConfigsResponse described = resolving.ask(
                new DescribeConfigsHandler(resolving.config, resolving.metadata, resolving.loggers),
                4,
                new DescribeConfigsRequest(
                        List.of(new DescribeConfigsRequest.Resource(BROKER, "0", null)), true, false));

        assertThat(described.toString()).contains("User:" + reference).doesNotContain("hunter2");
    }

    @Test
    void hidesTheQueryOfAUrlAndNoOtherQuestionMark() {
        AdminFixture issuing = new AdminFixture(Map.of(
                "sasl.oauthbearer.jwks.endpoint.url",
                "https://issuer.invalid/keys?key=hunter2",
                "super.users",
                "User:who?;User:ann@example.com"));

        DescribeConfigsResponse described = issuing.ask(
                new DescribeConfigsHandler(issuing.config, issuing.metadata, issuing.loggers),
                4,
                new DescribeConfigsRequest(
                        List.of(new DescribeConfigsRequest.Resource(BROKER, "0", null)), true, false));

        assertThat(described.toString())
                .contains("https://issuer.invalid/keys?[hidden]", "User:who?;User:ann@example.com")
                .doesNotContain("hunter2");
    }

    @Test
    void theAuditLogHidesTheQueryOfAUrl() {
        String name = "sasl.oauthbearer.jwks.endpoint.url";

        assertThat(ConfigAccess.setting(BROKER, name, "https://issuer.invalid/keys?key=hunter2"))
                .isEqualTo(name + "=https://issuer.invalid/keys?[hidden]");
    }

    @Test
    void aValueComesWithItsSourceAndSynonyms() {
        set(BROKER, "", "log.roll.ms", "70000");
        set(BROKER, "0", "log.roll.ms", "80000");
        Config own = describe(TOPIC, "t", "segment.ms").get(0);
        assertThat(own.value()).isEqualTo("60000");
        assertThat(own.configSource()).isEqualTo(ConfigSource.DYNAMIC_TOPIC_CONFIG.code());
        assertThat(own.synonyms())
                .extracting(Synonym::name, Synonym::value, Synonym::source)
                .containsExactly(
                        tuple("segment.ms", "60000", ConfigSource.DYNAMIC_TOPIC_CONFIG.code()),
                        tuple("log.roll.ms", "80000", ConfigSource.DYNAMIC_BROKER_CONFIG.code()),
                        tuple("log.roll.ms", "70000", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.code()),
                        tuple("log.roll.hours", "168", ConfigSource.DEFAULT_CONFIG.code()));
        Config inherited = describe(TOPIC, "t", "retention.ms").get(0);
        assertThat(inherited.value()).isEqualTo("86400000");
        assertThat(inherited.configSource()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG.code());
    }

    @Test
    void aBrokerHasTheListenersLimitThatIsSetForAllBrokers() {
        String limit = "listener.name.plaintext.max.connections";
        set(BROKER, "", limit, "900");

        assertThat(describe(BROKER, "0", limit))
                .extracting(Config::value, Config::configSource)
                .containsExactly(tuple("900", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.code()));
    }

    @Test
    void aDeletedThrottleHasNoValue() {
        for (String rate : List.of(
                "leader.replication.throttled.rate",
                "follower.replication.throttled.rate",
                "replica.alter.log.dirs.io.max.bytes.per.second")) {
            set(BROKER, "0", rate, "1000");
            assertThat(describe(BROKER, "0", rate).get(0).value()).isEqualTo("1000");

            var deletion = new IncrementalAlterConfigsRequest.Resource(
                    BROKER, "0", List.of(new IncrementalAlterConfigsRequest.Config(rate, (byte) 1, null)));
            cluster.ask(
                    new IncrementalAlterConfigsHandler(
                            cluster.leader, cluster.sources, cluster.cordons, cluster.pauses, cluster.loggers),
                    1,
                    new IncrementalAlterConfigsRequest(List.of(deletion), false));

            assertThat(describe(BROKER, "0", rate).get(0).value()).isNull();
        }
    }

    @Test
    void aBrokerHasAllItsProperties() {
        List<Config> configs = describe(BROKER, "0");
        assertThat(configs)
                .extracting(Config::name)
                .containsExactlyElementsOf(BrokerSettings.described().keySet());
        assertThat(configs)
                .filteredOn(config -> config.name().equals("num.partitions"))
                .singleElement()
                .satisfies(config -> {
                    assertThat(config.value()).isEqualTo("3");
                    assertThat(config.configSource()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG.code());
                    assertThat(config.readOnly()).isTrue();
                });
        assertThat(configs)
                .filteredOn(config -> config.name().equals("message.max.bytes"))
                .singleElement()
                .satisfies(config -> assertThat(config.readOnly()).isFalse());
    }

    @Test
    void aBrokerDescribesDerivedDefaultsAndKafkasSettings() {
        set(BROKER, "0", "num.replica.fetchers", "4");
        assertThat(describe(BROKER, "0", "broker.id", "num.replica.fetchers", "ssl.key.password"))
                .extracting(Config::name, Config::value, Config::isSensitive)
                .containsExactly(
                        tuple("broker.id", "0", false),
                        tuple("num.replica.fetchers", "4", false),
                        tuple("ssl.key.password", null, true));
    }

    @Test
    void limitsThatAreDerivedOrOffAreNumbers() {
        assertThat(describe(
                        BROKER,
                        "0",
                        "log.cleaner.io.max.bytes.per.second",
                        "max.incremental.fetch.session.cache.slots",
                        "replica.rebalance.concurrent.moves"))
                .extracting(Config::value)
                .containsExactly("9223372036854775807", "2147483647", "20");
    }

    @Test
    void theEmptyNameHasWhatIsSetForAllBrokers() {
        assertThat(describe(BROKER, "")).isEmpty();
        set(BROKER, "", "message.max.bytes", "5000");
        assertThat(describe(BROKER, ""))
                .extracting(Config::name, Config::value, Config::configSource)
                .containsExactly(tuple("message.max.bytes", "5000", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.code()));
    }

    @Test
    void onlyWhatIsAskedForComesBack() {
        assertThat(describe(TOPIC, "t", "retention.ms", "no.such"))
                .extracting(Config::name)
                .containsExactly("retention.ms");
    }

    @Test
    void anEmptyListOfKeysAsksForAllOfThem() {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(List.of(new DescribeConfigsRequest.Resource(TOPIC, "t", List.of())))
                .build();
        assertThat(cluster.ask(handler, 4, request).results().get(0).configs()).hasSameSizeAs(describe(TOPIC, "t"));
    }

    @Test
    void refusesWhatItCannotDescribe() {
        assertThat(error(TOPIC, "none")).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(TOPIC, "bad name")).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
        assertThat(error(BROKER, "1")).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error(BROKER, "x")).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error((byte) 32, "")).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void aRefusalNamesWhatWasAskedFor() {
        assertThat(result((byte) 8, "1").errorMessage()).contains("the loggers of broker '1'");
        assertThat(result((byte) 64, "m").errorMessage()).endsWith("not resources of type 64");
    }

    @Test
    void everyVersionCanBeAnswered() {
        for (int version = 1; version <= 4; version++) {
            DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                    .resources(List.of(new DescribeConfigsRequest.Resource(TOPIC, "t", null)))
                    .includeSynonyms(true)
                    .includeDocumentation(version >= 3)
                    .build();
            assertThat(cluster.ask(handler, version, request).results().get(0).errorCode())
                    .isZero();
        }
    }

    @Test
    void numbersOfSourcesAndTypesAreKafkas() {
        for (ConfigSource source : ConfigSource.values()) {
            String kafka = org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource.forId(source.code())
                    .source()
                    .name();
            assertThat(source.name()).isEqualTo(kafka);
        }
        for (ValueType type : ValueType.values()) {
            String kafka = org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.forId(type.code())
                    .name();
            assertThat(type.name()).isEqualTo(kafka);
        }
    }

    @Test
    void oneRequestDescribesSixtyThousandGroupsBesidesDistinctTopicsAndConfiguredGroups() {
        set(GROUP, "configured", "consumer.session.timeout.ms", "50000");
        List<DescribeConfigsRequest.Resource> resources = new ArrayList<>();
        for (int i = 0; i <= 60_000; i++) {
            resources.add(new DescribeConfigsRequest.Resource(GROUP, "g" + i, List.of("consumer.session.timeout.ms")));
        }
        resources.addAll(Collections.nCopies(2, new DescribeConfigsRequest.Resource(TOPIC, "t", null)));
        resources.addAll(Collections.nCopies(2, new DescribeConfigsRequest.Resource(GROUP, "configured", null)));

        assertThat(errors(resources).subList(59_999, 60_005))
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.POLICY_VIOLATION,
                        ErrorCode.NONE,
                        ErrorCode.POLICY_VIOLATION,
                        ErrorCode.NONE,
                        ErrorCode.POLICY_VIOLATION);
    }

    @Test
    void aBrokerCountsAsTwentyFiveResources() {
        List<DescribeConfigsRequest.Resource> resources =
                Collections.nCopies(401, new DescribeConfigsRequest.Resource(BROKER, "0", List.of("num.partitions")));

        assertThat(errors(resources)).endsWith(ErrorCode.NONE, ErrorCode.POLICY_VIOLATION);
    }

    private List<ErrorCode> errors(List<DescribeConfigsRequest.Resource> resources) {
        return cluster.ask(handler, 4, new DescribeConfigsRequest(resources, false, false)).results().stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }

    private void set(byte type, String name, String key, String value) {
        cluster.ask(
                new IncrementalAlterConfigsHandler(
                        cluster.leader, cluster.sources, cluster.cordons, cluster.pauses, cluster.loggers),
                1,
                IncrementalAlterConfigsRequest.builder()
                        .resources(List.of(new IncrementalAlterConfigsRequest.Resource(
                                type, name, List.of(new IncrementalAlterConfigsRequest.Config(key, (byte) 0, value)))))
                        .build());
    }

    /** @param keys none for all */
    private List<Config> describe(byte type, String name, String... keys) {
        DescribeConfigsResponse.Resource result = result(type, name, keys);
        assertThat(result.errorMessage()).isEmpty();
        return result.configs();
    }

    private ErrorCode error(byte type, String name) {
        DescribeConfigsResponse.Resource result = result(type, name);
        assertThat(result.errorMessage()).isNotEmpty();
        return ErrorCode.of(result.errorCode());
    }

    private DescribeConfigsResponse.Resource result(byte type, String name, String... keys) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(List.of(
                        new DescribeConfigsRequest.Resource(type, name, keys.length == 0 ? null : List.of(keys))))
                .includeSynonyms(true)
                .includeDocumentation(true)
                .build();
        return cluster.ask(handler, 4, request).results().get(0);
    }
}
