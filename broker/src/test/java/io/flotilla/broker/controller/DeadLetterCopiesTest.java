package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a group's dead letters start to carry copies. */
class DeadLetterCopiesTest extends SettingRequests {
    private static final String GROUP = "workers";
    private static final String NAME = "errors.deadletterqueue.topic.name";
    private static final String COPY = "errors.deadletterqueue.copy.record.enable";

    @BeforeEach
    void allowGroupSettings() {
        reach(9);
    }

    @Test
    void namingATopicTurnsCopiesOnUnlessTheUserDecides() {
        change(SET, NAME, "dlq.a");
        assertThat(copies()).isEqualTo("true");

        change(SET, COPY, "false");
        change(SET, NAME, "dlq.b");
        assertThat(copies()).isEqualTo("false");

        change(DELETE, COPY, null);
        assertThat(copies()).isEqualTo("true");
    }

    @Test
    void aTopicThatAnEarlierReleaseAcceptedGetsNoCopies() {
        controller.run(machine -> machine.mirrorConfigs(request(SET, NAME, "dlq.old")));
        change(SET, NAME, "dlq.old");
        change(SET, "share.delivery.count.limit", "3");

        assertThat(controller.image().groupConfigs(GROUP)).containsKey(NAME).doesNotContainKey(COPY);
    }

    private String copies() {
        return controller.image().groupConfigs(GROUP).get(COPY);
    }

    private void change(int operation, String name, String value) {
        var response = controller.run(machine -> machine.alterConfigs(request(operation, name, value)));
        assertThat(response.responses().get(0).errorMessage()).isNull();
    }

    private static IncrementalAlterConfigsRequest request(int operation, String name, String value) {
        var config = new IncrementalAlterConfigsRequest.Config(name, (byte) operation, value);
        return new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(ConfigResource.GROUP, GROUP, List.of(config))),
                false);
    }
}
