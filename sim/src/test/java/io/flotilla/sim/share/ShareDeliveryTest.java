package io.flotilla.sim.share;

import static io.flotilla.sim.security.AclCluster.EVERYTHING;
import static io.flotilla.sim.security.AclCluster.TOPIC;
import static io.flotilla.sim.security.AclCluster.errors;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.monitor.MetricsTest;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.DescribeQueueRequest;
import io.flotilla.wire.message.DescribeQueueResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.message.ShareFetchResponse.AcquiredRecords;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What connections, ACLs and quotas do to share consumers, through whole brokers. */
class ShareDeliveryTest {
    private static final String GROUP = "queue";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final AclCluster cluster = new AclCluster(Map.of("share.coordinator.state.topic.num.partitions", "1"));
    private final UUID topicId = cluster.topic(TOPIC).id();
    private final SimClient client = cluster.client(EVERYTHING, List.of());
    private int coordinator;
    private int leader;

    @BeforeEach
    void startTheGroupAtTheEmptyTopic() {
        coordinator = cluster.commit("other", cluster.topic(TOPIC));
        assertThat(errors(cluster.ask(
                        client, coordinator, new ShareGroupHeartbeatRequest(GROUP, "a", 0, null, List.of(TOPIC)))))
                .isEmpty();
        leader = cluster.calm.leaderOf(TOPIC + "-0");
        assertThat(acquired(fetch("a", 0))).isEmpty();
        produce();
    }

    @Test
    void aClosedConnectionReleasesItsRecordsAtOnce() {
        assertThat(acquired(fetch("a", 1))).containsExactly(new AcquiredRecords(0, 0, (short) 1));
        client.after(0, () -> client.disconnect(leader));
        assertThat(acquired(fetch("b", 0))).containsExactly(new AcquiredRecords(0, 0, (short) 2));
        assertThat(errors(fetch("a", 2))).containsExactly(ErrorCode.SHARE_SESSION_NOT_FOUND);
    }

    @Test
    void aRevokedRightEndsFetchesAndAcknowledgementsOfAnOpenSession() {
        assertThat(acquired(fetch("a", 1))).hasSize(1);
        cluster.create(List.of(AclCluster.creation(client, RequiredRights.topic(Operation.READ), false)));
        var accept = new ShareAcknowledgeRequest.AcknowledgementBatch(0, 0, List.of((byte) 1));
        var partition = new ShareAcknowledgeRequest.Partition(0, List.of(accept));
        var request = new ShareAcknowledgeRequest(
                GROUP, "a", 2, false, List.of(new ShareAcknowledgeRequest.Topic(topicId, List.of(partition))));
        assertThat(errors(cluster.ask(client, leader, request))).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(fetch("a", 3))).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void withoutADeadLetterTopicTheStartOffsetPassesARejectedRecord() {
        assertThat(acquired(fetch("a", 1))).hasSize(1);
        var reject = new ShareAcknowledgeRequest.AcknowledgementBatch(0, 0, List.of((byte) 3));
        var partition = new ShareAcknowledgeRequest.Partition(0, List.of(reject));
        var request = new ShareAcknowledgeRequest(
                GROUP, "a", 2, false, List.of(new ShareAcknowledgeRequest.Topic(topicId, List.of(partition))));
        assertThat(errors(cluster.ask(client, leader, request))).isEmpty();
        cluster.calm.run(3_000); // The brokers first create the built-in topic.

        var offsets = (DescribeShareGroupOffsetsResponse) cluster.ask(
                client,
                coordinator,
                new DescribeShareGroupOffsetsRequest(
                        List.of(new DescribeShareGroupOffsetsRequest.Group(GROUP, null)), false));
        assertThat(offsets.groups().get(0).topics().get(0).partitions().get(0).startOffset())
                .isEqualTo(1);
    }

    @Test
    void recordsCountTowardTheConsumersByteRate() {
        var quota = new AlterClientQuotasRequest.Entry(
                List.of(new AlterClientQuotasRequest.Entity("client-id", client.name())),
                List.of(new AlterClientQuotasRequest.Op("consumer_byte_rate", 1, false)));
        assertThat(errors(cluster.ask(cluster.admin, new AlterClientQuotasRequest(List.of(quota), false))))
                .isEmpty();
        cluster.awaitImages();
        ShareFetchResponse response = fetch("a", 1);
        assertThat(acquired(response)).hasSize(1);
        assertThat(response.throttleTimeMs()).isPositive();
    }

    @Test
    void describeQueueAndTheMetricsCountRecordsByState() throws IOException {
        var backoff = ConfigRequests.group(GROUP, Map.of("share.redelivery.backoff.ms", "60000"));
        assertThat(errors(cluster.ask(cluster.admin, backoff))).isEmpty();
        cluster.awaitImages();
        IntStream.range(0, 5).forEach(i -> produce());
        assertThat(acquired(fetch("a", 1))).containsExactly(new AcquiredRecords(0, 5, (short) 1));
        var releaseTwoRejectOne =
                new ShareAcknowledgeRequest.AcknowledgementBatch(0, 2, List.of((byte) 2, (byte) 2, (byte) 3));
        var partition = new ShareAcknowledgeRequest.Partition(0, List.of(releaseTwoRejectOne));
        var request = new ShareAcknowledgeRequest(
                GROUP, "a", 2, false, List.of(new ShareAcknowledgeRequest.Topic(topicId, List.of(partition))));
        assertThat(errors(cluster.ask(client, leader, request))).isEmpty();
        produce();

        String records = "flotilla_share_group_records{group=\"queue\",state=\"%s\",topic=\"" + TOPIC + "\"}";
        assertThat(MetricsTest.scrape(cluster.calm, coordinator))
                .containsEntry(records.formatted("ready"), 1L)
                .containsEntry(records.formatted("waiting"), 2L)
                .containsEntry(records.formatted("in_flight"), 3L);
        assertThat(MetricsTest.scrape(cluster.calm, leader))
                .containsEntry("flotilla_share_group_dead_records_total{group=\"queue\",topic=\"" + TOPIC + "\"}", 1L);
        assertThat(describeQueue()).singleElement().satisfies(queue -> {
            assertThat(List.of(queue.ready(), queue.backingOff(), queue.inFlight()))
                    .containsExactly(1L, 2L, 3L);
            assertThat(queue.oldestAgeMs()).isGreaterThanOrEqualTo(2_000);
        });

        cluster.create(List.of(AclCluster.creation(client, RequiredRights.topic(Operation.DESCRIBE), false)));
        assertThat(describeQueue()).isEmpty();
    }

    private List<DescribeQueueResponse.Partition> describeQueue() {
        return ((DescribeQueueResponse) cluster.ask(client, leader % 3 + 1, new DescribeQueueRequest(GROUP)))
                .partitions();
    }

    private void produce() {
        assertThat(errors(cluster.ask(
                        cluster.admin,
                        leader,
                        RequiredRights.produce(new RequiredRights.Target(TOPIC, topicId), false))))
                .isEmpty();
    }

    private ShareFetchResponse fetch(String member, int epoch) {
        return (ShareFetchResponse) cluster.ask(
                client,
                leader,
                ShareFetchRequest.builder()
                        .groupId(GROUP)
                        .memberId(member)
                        .shareSessionEpoch(epoch)
                        .maxWaitMs(5_000)
                        .maxRecords(10)
                        .topics(List.of(new ShareFetchRequest.Topic(
                                topicId, List.of(new ShareFetchRequest.Partition(0, List.of())))))
                        .build());
    }

    private static List<AcquiredRecords> acquired(ShareFetchResponse response) {
        assertThat(errors(response)).isEmpty();
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream())
                .toList();
    }
}
