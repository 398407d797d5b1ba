package io.flotilla.sim.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RegexSubscriptionTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final AclCluster cluster = new AclCluster(Map.of());

    @Test
    void aBadExpressionCreatesNoGroup() {
        int coordinator = cluster.commit("other", cluster.topic("orders"));
        SimClient client = cluster.client(List.of(), List.of());
        cluster.create(Stream.of(Operation.READ, Operation.DESCRIBE)
                .map(operation -> AclCluster.creation(client, RequiredRights.group(operation), "g", true))
                .toList());
        for (String regex : List.of("(", "a(?=b)", "((a{100}){100}){100}")) {
            ConsumerGroupHeartbeatRequest join = ConsumerGroupHeartbeatRequest.builder()
                    .groupId("g")
                    .memberId("m")
                    .rebalanceTimeoutMs(10_000)
                    .topicPartitions(List.of())
                    .subscribedTopicRegex(regex)
                    .build();
            assertThat(AclCluster.errors(cluster.ask(client, coordinator, join)))
                    .containsExactly(ErrorCode.INVALID_REGULAR_EXPRESSION);
        }
        var describe = new ConsumerGroupDescribeRequest(List.of("g"), false);
        assertThat(AclCluster.errors(cluster.ask(client, coordinator, describe)))
                .containsExactly(ErrorCode.GROUP_ID_NOT_FOUND);
    }
}
