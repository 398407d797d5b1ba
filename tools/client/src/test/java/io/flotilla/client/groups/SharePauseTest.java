package io.flotilla.client.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.DescribeQueueResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharePauseTest {
    @Test
    void aPauseWaitsForALeaderThatMayHaveMissedIt() throws IOException {
        // The client asks the coordinator and the leader in turn.
        Iterator<ErrorCode> errors = List.of(
                        ErrorCode.NONE, ErrorCode.COORDINATOR_NOT_AVAILABLE, ErrorCode.NONE, ErrorCode.NOT_COORDINATOR)
                .iterator();
        List<String> progress = new ArrayList<>();
        try (FakeKafka kafka = withIdleShareGroup();
                KafkaClient client = KafkaClient.connect(kafka.bootstrap(), 30_000)) {
            kafka.on(
                    ApiKey.DESCRIBE_GROUP_PAUSE,
                    ApiMessage.class,
                    request -> DescribeGroupPauseResponse.builder()
                            .errorCode(errors.next().code())
                            .paused(true)
                            .build());
            new GroupPause(client, "g").await(new GroupPause.Wait(Duration.ofMinutes(1), progress::add));
        }
        assertThat(progress).singleElement().asString().contains("broker 1 to learn of the pause");
    }

    private static FakeKafka withIdleShareGroup() throws IOException {
        FakeKafka kafka = new FakeKafka().topic("t", 1).supports("flotilla.version", 6);
        HostPort address = HostPort.parse(kafka.bootstrap());
        var coordinator =
                new FindCoordinatorResponse.Coordinator("g", 1, address.host(), address.port(), (short) 0, null);
        var group = ShareGroupDescribeResponse.Group.builder().groupId("g").build();
        var offsets =
                DescribeShareGroupOffsetsResponse.Group.builder().groupId("g").build();
        Stream.<ApiMessage>of(
                        FindCoordinatorResponse.builder()
                                .coordinators(List.of(coordinator))
                                .build(),
                        DescribeGroupsResponse.builder().build(),
                        ConsumerGroupDescribeResponse.builder().build(),
                        ShareGroupDescribeResponse.builder()
                                .groups(List.of(group))
                                .build(),
                        DescribeShareGroupOffsetsResponse.builder()
                                .groups(List.of(offsets))
                                .build(),
                        DescribeQueueResponse.builder().build())
                .forEach(response ->
                        kafka.on(ApiKey.of(response.apiKey()).orElseThrow(), ApiMessage.class, request -> response));
        return kafka;
    }
}
