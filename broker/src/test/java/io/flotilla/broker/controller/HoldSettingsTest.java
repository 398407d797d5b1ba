package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HoldSettingsTest extends SettingRequests {
    private static final String GROUPS = "retention.hold.groups";

    @Test
    void aHoldWaitsForTheFormatVersion() {
        reach(5);
        assertThat(create("t", GROUPS + "=billing")).asString().contains(GROUPS, "6");
        reach(6);
        assertThat(create("t", GROUPS + "=billing")).isNull();
    }

    @Test
    void aHoldThatCouldNotWorkIsRefused() {
        reach(6);
        assertThat(create("t", GROUPS + "=bill*")).asString().contains("without wildcards");
        assertThat(create("t", GROUPS + "=billing", "cleanup.policy=compact,delete"))
                .isNull();
        assertThat(alter("t", SET, "cleanup.policy", "compact")).asString().contains("compaction does not wait");
    }
}
