package io.flotilla.sim.security;

import static io.flotilla.sim.security.AclCluster.EVERYTHING;
import static io.flotilla.sim.security.AclCluster.errors;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A small request must not ask for any number of copies of a large answer. */
class RepeatedNamesTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final AclCluster cluster = new AclCluster(Map.of());
    private final TopicInfo orders = cluster.topic("orders");
    private final int coordinator = cluster.commit("g", orders);
    private final SimClient client = cluster.client(EVERYTHING, List.of());

    @Test
    void anIdOrAPartitionIsAnsweredAtMostTenTimes() {
        List<IntFunction<ApiMessage>> requests = List.of(
                n -> new DescribeGroupsRequest(nCopies(n, "g"), false),
                n -> new ConsumerGroupDescribeRequest(nCopies(n, "g"), false),
                n -> new ShareGroupDescribeRequest(nCopies(n, "g"), false),
                n -> new StreamsGroupDescribeRequest(nCopies(n, "g"), false, true),
                n -> new DescribeShareGroupOffsetsRequest(
                        nCopies(n, new DescribeShareGroupOffsetsRequest.Group("g", null)), false),
                n -> new DescribeTransactionsRequest(nCopies(n, "x"), false),
                n -> new DescribeProducersRequest(List.of(new DescribeProducersRequest.Topic("orders", nCopies(n, 0)))),
                n -> new DescribeProducersRequest(List.of(
                        new DescribeProducersRequest.Topic("orders", List.of(0)),
                        new DescribeProducersRequest.Topic("orders", nCopies(n - 1, 0)))),
                n -> offsetFetch(List.of(offsetsOf(nCopies(n, 0)))),
                n -> offsetFetch(List.of(offsetsOf(List.of(0)), offsetsOf(nCopies(n - 1, 0)))),
                n -> offsetFetch(nCopies(
                        n,
                        OffsetFetchRequest.Group.builder()
                                .groupId("g")
                                .topics(null)
                                .build())));

        for (IntFunction<ApiMessage> request : requests) {
            assertThat(errors(cluster.ask(client, coordinator, request.apply(10))))
                    .as("%s", request.apply(10))
                    .doesNotContain(ErrorCode.INVALID_REQUEST);
            ApiMessage ten = cluster.ask(client, coordinator, request.apply(10));
            ApiMessage many = cluster.ask(client, coordinator, request.apply(500));
            assertThat(many).isEqualTo(ten);
        }
    }

    @Test
    void eachMentionGetsItsOwnAnswer() {
        var response = (DescribeGroupsResponse)
                cluster.ask(client, coordinator, new DescribeGroupsRequest(nCopies(10, "g"), false));

        assertThat(response.groups())
                .extracting(DescribeGroupsResponse.Group::groupState)
                .isEqualTo(nCopies(10, "Empty"));
    }

    private OffsetFetchRequest.Group offsetsOf(List<Integer> partitions) {
        return OffsetFetchRequest.Group.builder()
                .groupId("g")
                .topics(List.of(new OffsetFetchRequest.GroupTopic(orders.name(), orders.id(), partitions)))
                .build();
    }

    private static OffsetFetchRequest offsetFetch(List<OffsetFetchRequest.Group> groups) {
        return OffsetFetchRequest.builder().groups(groups).build();
    }
}
