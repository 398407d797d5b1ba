package io.flotilla.sim.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.security.audit.AuditFile;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The audit log tells an operator's seek, abort or redrive from the same requests of applications. */
@Tag("ci")
class AuditedChangesTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final int TXN_VERSION = 3;

    private final AclCluster cluster = new AclCluster(Map.of());
    private final TopicInfo orders = cluster.topic("orders");
    private final int groupCoordinator = cluster.commit("app", orders);

    @Test
    void seeksAreRecordedAndOrdinaryCommitsAreNot() throws IOException {
        for (String clientId : List.of("flotilla-cli", "flotilla-console", "adminclient-1", "flink")) {
            SimClient client = client(clientId);
            for (long offset = 1; offset <= 3; offset++) {
                var partition = new OffsetCommitRequest.Partition(0, offset, -1, "");
                var commit = OffsetCommitRequest.builder()
                        .groupId("app")
                        .topics(List.of(new OffsetCommitRequest.Topic("", orders.id(), List.of(partition))))
                        .build();
                assertThat(AclCluster.errors(cluster.ask(client, groupCoordinator, commit)))
                        .isEmpty();
            }
        }

        List<String> seeks = audit(groupCoordinator, "OffsetCommit");
        assertThat(seeks).hasSize(3 + 3 + 1).noneMatch(line -> line.contains("flink"));
        assertThat(seeks.get(2))
                .contains("flotilla-cli", "\"resource\":\"app\",\"detail\":\"seek orders-0 to 3\",\"error\":\"NONE\"");

        for (int third = 0; third < 3; third++) {
            cluster.calm.run(AuditFile.COUNT_INTERVAL_MS / 3);
        }
        assertThat(audit(groupCoordinator, "OffsetCommit"))
                .last()
                .asString()
                .contains("adminclient-1", "to 3", "\"count\":2");
    }

    @Test
    void aToolsAbortAndARedriveAreRecordedAndARestartedProducerIsNot() throws IOException {
        SimClient tool = client("flotilla-cli");
        var find = FindCoordinatorRequest.builder()
                .keyType((byte) 1)
                .coordinatorKeys(List.of("job"))
                .build();
        cluster.calm.runUntil(() -> AclCluster.errors(cluster.ask(tool, find)).isEmpty());
        int coordinator = cluster.ask(tool, find, FindCoordinatorResponse.class)
                .coordinators()
                .get(0)
                .nodeId();
        var init = new InitProducerIdRequest("job", 60_000, -1, (short) -1);
        cluster.calm.runUntil(
                () -> AclCluster.errors(cluster.ask(tool, coordinator, init)).isEmpty());

        commitInNewTransaction(coordinator, init, "app");
        commitInNewTransaction(coordinator, init, RedriveGroups.of("workers"));
        assertThat(audit(coordinator, "InitProducerId")).isEmpty();
        cluster.ask(tool, coordinator, init);

        assertThat(audit(coordinator, "InitProducerId"))
                .singleElement()
                .asString()
                .contains("\"resource\":\"job\",\"detail\":\"abort for producer");
        assertThat(audit(groupCoordinator, "TxnOffsetCommit"))
                .singleElement()
                .asString()
                .contains("\"resource\":\"workers\",\"detail\":\"redrive orders-0 up to 7\",\"error\":\"NONE\"");
    }

    private void commitInNewTransaction(int coordinator, InitProducerIdRequest init, String group) {
        var producer = (InitProducerIdResponse) cluster.ask(cluster.admin, coordinator, init);
        var add = new AddOffsetsToTxnRequest("job", producer.producerId(), producer.producerEpoch(), group);
        assertThat(AclCluster.errors(cluster.ask(cluster.admin, coordinator, add)))
                .isEmpty();
        var commit = TxnOffsetCommitRequest.builder()
                .transactionalId("job")
                .groupId(group)
                .producerId(producer.producerId())
                .producerEpoch(producer.producerEpoch())
                .topics(List.of(new TxnOffsetCommitRequest.Topic(
                        "orders", orders.id(), List.of(new TxnOffsetCommitRequest.Partition(0, 7, -1, "")))))
                .build();
        assertThat(AclCluster.errors(cluster.ask(cluster.admin, groupCoordinator, commit, TXN_VERSION)))
                .isEmpty();
    }

    /** Returns a client with the administrator's address, and so with its rights. */
    private SimClient client(String clientId) {
        return new SimClient(clientId, cluster.admin.host(), cluster.calm.network.world(), cluster.calm.network);
    }

    private List<String> audit(int broker, String api) throws IOException {
        cluster.calm.run(200);
        Path file = Path.of("/data/audit.jsonl");
        var files = cluster.calm.broker(broker).disk().files();
        return (files.exists(file) ? SmallFiles.readText(files, file) : "")
                .lines()
                .filter(line -> line.contains("\"api\":\"" + api + '"'))
                .toList();
    }
}
