package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class CopyRateTest {
    private static final String RATE = "remote.log.manager.copy.max.bytes.per.second";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void aRateThatStarvesTheBackupIsReportedAndCanBeLiftedAtOnce(String setting) {
        TierCluster tier = new TierCluster(
                3, Variant.RIGHT, List.of(1, 2, 3), "saved", Map.of(setting, "true", "segment.ms", "300"));
        setRate(tier, 1);
        tier.write(30);
        for (int i = 0; i < 48; i++) {
            tier.cluster.run(20_000);
        }
        assertThat(behind(tier)).singleElement().asString().endsWith("raise " + RATE);

        setRate(tier, 1_000_000);
        tier.cluster.run(10_000);
        assertThat(behind(tier)).isEmpty();
        tier.check();
    }

    private static void setRate(TierCluster tier, long bytesPerSecond) {
        var request = ConfigRequests.allBrokers(Map.of(RATE, Long.toString(bytesPerSecond)));
        assertThat(tier.cluster
                        .call(1, request, IncrementalAlterConfigsResponse.class)
                        .responses())
                .allMatch(response -> response.errorCode() == 0);
    }

    private static List<String> behind(TierCluster tier) {
        return tier
                .cluster
                .call(tier.leader(), DescribeBackupRequest.builder().build(), DescribeBackupResponse.class)
                .alerts()
                .stream()
                .filter(alert -> alert.kind().equals("BACKUP_BEHIND")
                        && alert.partition().equals("saved-0"))
                .map(DescribeBackupResponse.Alert::message)
                .toList();
    }
}
