package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose bucket refuses deletions and overwrites for a time. */
class ImmutableBucketTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static DescribeBackupResponse status(TierCluster tier) {
        return tier.cluster.call(tier.leader(), DescribeBackupRequest.builder().build(), DescribeBackupResponse.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void theBackupContinuesAndTheLeftoversGoLater(String setting) {
        TierCluster tier = new TierCluster(
                3, Variant.RIGHT, List.of(1, 2, 3), "saved", Map.of(setting, "true", "segment.ms", "300"));
        String clusterId = tier.cluster.brokers.broker(1).broker().image().clusterId();
        Origin origin = new Origin(clusterId, tier.log().id().topicId(), 0);
        tier.write(2);
        tier.store.bucket().lock(key -> true);
        tier.store.bucket().refuseOverwrites();

        tier.write(6);
        int deposed = tier.leader();
        tier.isolate(deposed);
        tier.failOver(deposed);
        tier.write(3);
        tier.cluster.settle();

        long end = tier.log().lastStableOffset();
        tier.await(() -> tier.store.inspect(
                        store -> new RestorePoints(store).saved(origin).endOffset())
                >= end);
        tier.cluster.run(2_000);
        DescribeBackupResponse status = status(tier);
        assertThat(status.problem()).isNull();
        assertThat(status.partitions()).isNotEmpty().allMatch(partition -> partition.problem() == null);
        assertThat(status.alerts()).map(DescribeBackupResponse.Alert::kind).containsOnly("STORE_REFUSES_DELETIONS");

        tier.store.bucket().unlock();
        tier.cluster.run(5_000);
        assertThat(status(tier).alerts()).isEmpty();
        assertThat(tier.store.objects().keySet())
                .filteredOn(key -> key.contains("/manifests/0/") || key.contains("/generations/0/"))
                .hasSize(1);
        tier.check();
    }
}
