package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HoldSettingsTest extends SettingRequests {
    private static final String GROUPS = "retention.hold.groups";

    @Test
    void aHoldThatCouldNotWorkIsRefused() {
        assertThat(create("t", GROUPS + "=bill*")).asString().contains("without wildcards");
        assertThat(create("t", GROUPS + "=billing", "cleanup.policy=compact,delete"))
                .isNull();
        assertThat(alter("t", SET, "cleanup.policy", "compact")).asString().contains("compaction does not wait");
    }
}
