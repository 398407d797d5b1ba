package io.flotilla.sim.cut;

import static io.flotilla.broker.security.acl.Operation.DESCRIBE;
import static io.flotilla.broker.security.acl.ResourceType.CLUSTER;
import static io.flotilla.broker.security.acl.ResourceType.GROUP;
import static io.flotilla.broker.security.acl.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.security.AclCluster.Right;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RequestCutResponse;
import io.flotilla.wire.message.RequestCutResponse.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A link learns of a cut only what its user may describe. */
class LinkCutRightsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private AclCluster cluster;
    private SimClient link;

    @BeforeEach
    void start() {
        cluster = new AclCluster(Map.of());
        link = cluster.client(List.of(new Right(DESCRIBE, CLUSTER)), List.of());
        cluster.create(List.of(
                AclCluster.creation(link, new Right(DESCRIBE, TOPIC), "orders", true),
                AclCluster.creation(link, new Right(DESCRIBE, GROUP), "billing", true)));
    }

    @Test
    void aCutHidesOtherTopicsAndGroups() {
        TopicInfo orders = cluster.topic("orders");
        TopicInfo salaries = cluster.topic("salaries");
        for (String group : List.of("billing", "payroll")) {
            cluster.commit(group, orders);
            cluster.commit(group, salaries);
        }

        RequestCutResponse cut = cut(link);
        assertThat(cut.topics()).hasSize(2).contains(new Topic(salaries.id(), null, List.of()));
        assertThat(CutSource.marks(cut, "orders")).hasSize(1);
        assertThat(offsets(cut)).containsExactly("billing " + orders.id());
        assertThat(offsets(cut(cluster.admin))).hasSize(4);
    }

    @Test
    void theReasonForAVoidCutHidesOtherTopics() {
        int follower = cluster.metadataLeader() % 3 + 1;
        cluster.calm.add(CalmCluster.VOTERS);
        cluster.calm.runUntil(cluster.calm.broker(4)::isReady);
        var topic = CreateTopicsRequest.Topic.builder()
                .name("salaries")
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(follower, 4))))
                .build();
        cluster.ask(
                cluster.admin,
                CreateTopicsRequest.builder().topics(List.of(topic)).build());
        cluster.calm.runUntil(() -> cluster.calm.leaderOf("salaries-0") == follower);
        cluster.calm.broker(4).kill();
        cluster.calm.runUntil(() -> cluster.calm.leaderOf("salaries-0") == 0);

        assertThat(cut(cluster.admin).errorMessage()).startsWith("salaries-0 has no");
        assertThat(cut(link).errorMessage()).startsWith("a partition has no");
    }

    private RequestCutResponse cut(SimClient client) {
        return cluster.ask(client, new RequestCutRequest(true), RequestCutResponse.class);
    }

    private static List<String> offsets(RequestCutResponse cut) {
        List<String> found = new ArrayList<>();
        new PackedOffsets(cut.offsets())
                .forEach((group, topicId, partition, offset, metadata, shared) -> found.add(group + " " + topicId));
        return found;
    }
}
