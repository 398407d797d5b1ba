package io.flotilla.itests.scale;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.RawConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/** The requests that a small service sends all day, one at a time. Each must succeed. */
final class SmallRequests implements AutoCloseable {
    /** Of the user, its topic and its group's member. */
    static final String NAME = "orders";

    private static final int RECORD_BYTES = 1_000;

    private final RawConnection connection;
    private final Uuid topicId;
    private final String group;
    private int memberEpoch;
    private long lastOffset;

    SmallRequests(RawConnection connection, Uuid topicId, String group) {
        this.connection = connection;
        this.topicId = topicId;
        this.group = group;
    }

    void logIn(String password) throws IOException {
        call(new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1));
        byte[] token = String.join("\0", "", NAME, password).getBytes(UTF_8);
        call(new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 2));
    }

    /** Joins the group, and waits until the topic has a leader. */
    void start() {
        Await.untilAsserted(() -> {
            call(new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey(group)).build((short) 3));
            heartbeat(new ConsumerGroupHeartbeatRequestData()
                    .setRebalanceTimeoutMs(300_000)
                    .setSubscribedTopicNames(List.of(NAME))
                    .setTopicPartitions(List.of()));
        });
        Await.untilAsserted(this::produce);
    }

    void send(ApiKeys api, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            switch (api) {
                case PRODUCE -> produce();
                case FETCH -> fetchLastRecord();
                case OFFSET_COMMIT -> commit(i);
                case CONSUMER_GROUP_HEARTBEAT -> heartbeat(new ConsumerGroupHeartbeatRequestData());
                default -> throw new IllegalArgumentException(api.name());
            }
        }
    }

    /** Fetches read this record, which the broker still has in memory. */
    void produce() throws IOException {
        var partition = new PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[RECORD_BYTES])));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(new TopicProduceData().setTopicId(topicId).setPartitionData(List.of(partition)));
        var response = (ProduceResponse) call(new ProduceRequest(request, (short) 13));
        lastOffset = response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .baseOffset();
    }

    private void fetchLastRecord() throws IOException {
        var from = new FetchRequest.PartitionData(topicId, lastOffset, -1, RECORD_BYTES, Optional.empty());
        call(FetchRequest.Builder.forConsumer((short) 17, 500, 1, Map.of(new TopicPartition(NAME, 0), from))
                .build());
    }

    private void commit(long offset) throws IOException {
        var topic = new OffsetCommitRequestTopic()
                .setTopicId(topicId)
                .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
        var request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(NAME)
                .setGenerationIdOrMemberEpoch(memberEpoch)
                .setTopics(List.of(topic));
        call(new OffsetCommitRequest(request, (short) 10));
    }

    private void heartbeat(ConsumerGroupHeartbeatRequestData request) throws IOException {
        request.setGroupId(group).setMemberId(NAME).setMemberEpoch(memberEpoch);
        var response = (ConsumerGroupHeartbeatResponse) call(new ConsumerGroupHeartbeatRequest(request, (short) 1));
        memberEpoch = response.data().memberEpoch();
    }

    private AbstractResponse call(AbstractRequest request) throws IOException {
        AbstractResponse response = connection.call(request, AbstractResponse.class);
        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        return response;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
