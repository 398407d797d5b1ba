package io.flotilla.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition's leader that does not hear of the metadata leader while its topic becomes protected. */
class DeletionProtectionTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void aLeaderWithStaleMetadataDoesNotTrim() {
        cluster.start(3);
        cluster.runUntil(() -> cluster.leaderOf("__cluster_metadata-0") > 0);
        int controller = cluster.leaderOf("__cluster_metadata-0");
        int leader = controller % 3 + 1;
        create(leader);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == leader);
        assertThat(trim(leader)).isEqualTo(ErrorCode.NONE);

        cluster.network.block(SimBroker.host(controller), SimBroker.host(leader));
        protect(controller);
        assertThat(DeletionProtection.isOn(cluster.image(leader).topic("t").configs()))
                .isFalse();
        assertThat(trim(leader)).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);

        cluster.network.unblockAll();
        cluster.run(10_000);
        assertThat(trim(leader)).isEqualTo(ErrorCode.POLICY_VIOLATION);
    }

    private void create(int broker) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(broker))))
                        .build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        request,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private void protect(int broker) {
        var setting = new AlterConfigsRequest.Config(DeletionProtection.NAME, "true");
        var request = new AlterConfigsRequest(
                List.of(new AlterConfigsRequest.Resource(ConfigResource.TOPIC, "t", List.of(setting))), false);
        ErrorCode error = cluster.await(cluster.call(
                broker,
                request,
                2,
                AlterConfigsResponse.class,
                answer -> ErrorCode.of(answer.responses().get(0).errorCode())));
        assertThat(error).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode trim(int broker) {
        var request = new DeleteRecordsRequest(
                List.of(new DeleteRecordsRequest.Topic("t", List.of(new DeleteRecordsRequest.Partition(0, -1)))),
                5_000);
        return cluster.await(cluster.call(
                broker,
                request,
                2,
                DeleteRecordsResponse.class,
                answer ->
                        ErrorCode.of(answer.topics().get(0).partitions().get(0).errorCode())));
    }
}
