package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The search for a hint must not let one request keep the metadata leader's thread busy. */
class UnknownSettingsTest {
    private final Controllers controller = Controllers.withBrokers(2);

    @Test
    void everyTopicWithTheSameTypoGetsTheHint() {
        assertThat(createTopicsWith(Collections.nCopies(100, "retenton.ms")))
                .hasSize(100)
                .containsOnly("Unknown topic configuration 'retenton.ms'; did you mean retention.ms?");
    }

    @Test
    void eachRequestGetsHintsForTwentyNames() {
        for (List<String> messages : List.of(
                createTopicsWith(numbered("retention.ms")),
                alterWith(ConfigResource.TOPIC, numbered("retention.ms")),
                alterWith(ConfigResource.GROUP, numbered("consumer.session.timeout.ms")),
                alterWith(ConfigResource.BROKER, numbered("log.retention.ms")))) {
            assertThat(messages).hasSize(100).allMatch(message -> message.startsWith("Unknown"));
            assertThat(messages.subList(0, 20)).allMatch(message -> message.contains("did you mean"));
            assertThat(messages.subList(20, 100)).noneMatch(message -> message.contains("did you mean"));
        }
    }

    /** Longer than the protocol allows, so that comparing it with the known names would take minutes. */
    @ParameterizedTest
    @ValueSource(bytes = {ConfigResource.TOPIC, ConfigResource.GROUP, ConfigResource.BROKER})
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("ci")
    void aNameTooLongToMatchIsNotCompared(byte type) {
        String padding = "x".repeat(2_000_000);

        assertThat(alterWith(type, numbered(padding).subList(0, 10)))
                .hasSize(10)
                .allMatch(message -> message.startsWith("Unknown") && message.endsWith("'"));
    }

    private static List<String> numbered(String prefix) {
        return IntStream.range(0, 100).mapToObj(i -> prefix + i).toList();
    }

    /** Asks for one topic per setting in one request, and returns the error messages. */
    private List<String> createTopicsWith(List<String> settings) {
        List<CreateTopicsRequest.Topic> topics = IntStream.range(0, settings.size())
                .mapToObj(i -> CreateTopicsRequest.Topic.builder()
                        .name("t" + i)
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .configs(List.of(new CreateTopicsRequest.Config(settings.get(i), "1")))
                        .build())
                .toList();
        CreateTopicsRequest request =
                CreateTopicsRequest.builder().topics(topics).build();
        return controller.run(machine -> machine.createTopics(request)).topics().stream()
                .map(CreateTopicsResponse.Topic::errorMessage)
                .toList();
    }

    /** Alters one resource per setting in one request, and returns the error messages. Every name is also broker 1's id. */
    private List<String> alterWith(byte type, List<String> settings) {
        List<AlterConfigsRequest.Resource> resources = IntStream.range(0, settings.size())
                .mapToObj(i -> new AlterConfigsRequest.Resource(
                        type, "0".repeat(i) + "1", List.of(new AlterConfigsRequest.Config(settings.get(i), "1"))))
                .toList();
        AlterConfigsRequest request = new AlterConfigsRequest(resources, false);
        return controller.run(machine -> machine.alterConfigs(request)).responses().stream()
                .map(AlterConfigsResponse.Resource::errorMessage)
                .toList();
    }
}
