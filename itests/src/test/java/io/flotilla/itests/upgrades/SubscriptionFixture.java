package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;

/** A subscription to client metrics, which data directories hold from format version 4 on. */
record SubscriptionFixture(Clients clients) {
    static final int SINCE_FORMAT = 4;

    void write() {
        new Cli(clients)
                .out("client subscription create billing --metrics a.,b. --interval-ms 5000 --match client_id=bill.*");
    }

    void assertWhole() {
        assertThat(new Cli(clients).out("client subscription list"))
                .containsPattern("billing +a\\.,b\\. +5000 +client_id=bill\\.\\*");
    }
}
