package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureUpgradesHealthTest extends CommandFixture {
    @TempDir
    Path dir;

    private ConsoleFixture cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void healthNamesABrokerThatHoldsFeatureLevelsAndStillExitsWithZero(boolean upgrades) throws Exception {
        cluster = new ConsoleFixture(dir, false, Map.of("feature.auto.upgrade.enable", String.valueOf(upgrades)));

        assertThat(flotilla("cluster", "health", "--bootstrap", cluster.bootstrap()))
                .isZero();
        assertThat(out().contains("Broker 1 has feature.auto.upgrade.enable=false"))
                .isNotEqualTo(upgrades);
    }
}
