package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** From where a restore would resume a group, while the backup of another topic lags. */
class SavedOffsetsTest {
    private final TierCluster output =
            new TierCluster(4, Variant.RIGHT, List.of(4), "output", Map.of("backup.enable", "true"));
    private final TransactionCluster cluster = output.cluster;

    @BeforeEach
    void createInput() {
        var input = cluster.create("input", List.of(1, 2, 3));
        // An offset beyond the log's end would move back after a restart.
        for (int i = 0; i < 6; i++) {
            cluster.write(input);
            cluster.commit();
        }
        cluster.call(
                1,
                TierWorkload.setting("input", Map.of("backup.enable", "true")),
                IncrementalAlterConfigsResponse.class);
        cluster.call(
                1,
                FindCoordinatorRequest.builder().coordinatorKeys(List.of("app")).build(),
                FindCoordinatorResponse.class);
        cluster.run(2_000);
        commit(3);
        awaitSaved(3, 0);
    }

    private MetadataImage image() {
        return cluster.brokers.broker(1).broker().image();
    }

    private void commit(long offset) {
        var topic = OffsetCommitRequest.Topic.builder()
                .topicId(image().topic("input").id())
                .partitions(List.of(OffsetCommitRequest.Partition.builder()
                        .committedOffset(offset)
                        .build()))
                .build();
        var request = OffsetCommitRequest.builder()
                .groupId("app")
                .topics(List.of(topic))
                .build();
        IntStream.rangeClosed(1, 4)
                .filter(id -> cluster.brokers.broker(id).isReady())
                .forEach(id -> cluster.call(id, request, OffsetCommitResponse.class));
    }

    private void awaitSaved(long offset, long rewind) {
        for (int i = 0; i < 300 && !saved().equals(List.of(offset, rewind)); i++) {
            cluster.run(100);
        }
        assertThat(saved()).containsExactly(offset, rewind);
    }

    private List<Long> saved() {
        return output.store.inspect(store -> OffsetFolders.readAll(store, image().clusterId())).stream()
                .flatMap(folder -> folder.saved().offsets().stream())
                .flatMap(offset -> Stream.of(offset.offset(), offset.rewind()))
                .toList();
    }

    @Test
    void aLeaderThatIsCutOffVouchesForNoRecords() {
        int leader = cluster.leaderOf("input-0");
        var survey = DescribeBackupRequest.builder().onlyConfirmed(true).build();
        assertThat(cluster.call(leader, survey, DescribeBackupResponse.class).partitions())
                .hasSize(1);

        // Outlasts the lease of that confirmation.
        cluster.run(2_000);
        output.isolate(leader);

        assertThat(cluster.call(leader, survey, DescribeBackupResponse.class).partitions())
                .isEmpty();
    }

    @Test
    void aLeaderlessPartitionHoldsOffsetsBackAlsoUnderANewCoordinator() {
        cluster.brokers.broker(4).losePower();
        cluster.run(3_000);
        commit(10);
        awaitSaved(10, 7);

        for (int id = 1; id <= 3; id++) {
            cluster.brokers.broker(id).losePower();
            cluster.brokers.broker(id).start();
        }
        cluster.run(10_000);
        commit(11);
        awaitSaved(11, 8);

        cluster.brokers.broker(4).start();
        awaitSaved(11, 0);
    }
}
