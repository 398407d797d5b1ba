package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeConfigsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtectionRulesTest {
    private static final String NAME = "deletion.protection";
    private static final String DEFAULT = "default.deletion.protection";

    private final Controllers controller = Controllers.withBrokers(1);

    /** Returns why it is refused, or null. */
    private String create(String name, CreateTopicsRequest.Config... configs) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(1)
                .replicationFactor((short) 1)
                .configs(List.of(configs))
                .build();
        var request = CreateTopicsRequest.builder().topics(List.of(topic)).build();
        return controller
                .run(machine -> machine.createTopics(request))
                .topics()
                .get(0)
                .errorMessage();
    }

    private String replace(byte type, String resource, String name, String value) {
        var configs = List.of(new AlterConfigsRequest.Config(name, value));
        var request =
                new AlterConfigsRequest(List.of(new AlterConfigsRequest.Resource(type, resource, configs)), false);
        return controller
                .run(machine -> machine.alterConfigs(request))
                .responses()
                .get(0)
                .errorMessage();
    }

    private DeleteTopicsResponse.Topic delete(String name) {
        var request = DeleteTopicsRequest.builder().topicNames(List.of(name)).build();
        return controller
                .run(machine -> machine.deleteTopics(request))
                .responses()
                .get(0);
    }

    @Test
    void onlyAChangeThatNamesTheProtectionLiftsIt() {
        assertThat(create("t", new CreateTopicsRequest.Config(NAME, " TRUE"))).isNull();
        assertThat(delete("t").errorCode()).isEqualTo(ErrorCode.POLICY_VIOLATION.code());
        assertThat(replace(ConfigResource.TOPIC, "t", "retention.ms", "5")).isNull();
        assertThat(delete("t").errorMessage()).contains("is protected", NAME + "=false");
        assertThat(replace(ConfigResource.TOPIC, "t", NAME, "false")).isNull();
        assertThat(delete("t").errorCode()).isZero();
    }

    @Test
    void theDefaultCoversNewTopicsExceptThoseThatStreamsTrims() {
        create("old");
        assertThat(replace(ConfigResource.BROKER, "", DEFAULT, "true")).isNull();
        create("new");
        create("app-count-repartition");
        create("scratch", new CreateTopicsRequest.Config(NAME, "false"));
        assertThat(delete("new").errorCode()).isEqualTo(ErrorCode.POLICY_VIOLATION.code());
        assertThat(List.of("old", "app-count-repartition", "scratch"))
                .allMatch(name -> delete(name).errorCode() == 0);
    }

    @Test
    void aLinkAddsProtectionAndNeverLiftsIt() {
        assertThat(source("true").appliedTo(Map.of())).containsEntry(NAME, "true");
        assertThat(source("true").appliedTo(Map.of(NAME, "false"))).containsEntry(NAME, "false");
        assertThat(source("false").appliedTo(Map.of(NAME, "true"))).containsEntry(NAME, "true");
        assertThat(source("false").appliedTo(Map.of())).isEmpty();
        assertThat(MirroredSettings.of(List.of()).appliedTo(Map.of(NAME, "true")))
                .containsEntry(NAME, "true");
    }

    private static MirroredSettings source(String value) {
        return MirroredSettings.of(List.of(DescribeConfigsResponse.Config.builder()
                .name(NAME)
                .value(value)
                .configSource((byte) 1)
                .build()));
    }
}
