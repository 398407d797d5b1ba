package io.flotilla.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.cli.Flotilla;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code flotilla group}: what it shows of a group. */
class GroupCommandTest extends CommandFixture {
    /** Workers of Kafka Connect, say: they share out tasks, and what they say of that only they can read. */
    @Test
    void aGroupThatIsNotOfConsumersIsDescribedByItsMembers() throws IOException {
        try (FakeKafka kafka = withGroup("connect")) {
            assertThat(flotilla("group", "describe", "connect", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(out())
                    .isEqualTo("Group connect  state Stable  members 1\n"
                            + "MEMBER    CLIENT     HOST\n"
                            + "worker-1  connect-a  /10.0.0.7\n");
        }
    }

    @Test
    void aNameSteersNoTerminalAndForgesNoLineButJsonKeepsIt() throws IOException {
        String id = "g\033[2J\nforged";
        try (FakeKafka kafka = withGroup(id)) {
            String[] describe = {"group", "describe", id, "-b", kafka.bootstrap()};
            Flotilla.run(InputStream.nullInputStream(), out, err, true, false, describe);
            assertThat(out()).startsWith("Group g\\x1b[2J\\nforged  state").contains("worker-1");
            out.reset();
            Flotilla.run(InputStream.nullInputStream(), out, err, false, true, describe);
            assertThat(out()).startsWith("Group g\\x1b[2J\\nforged  state");
            out.reset();
            Flotilla.run(
                    InputStream.nullInputStream(),
                    out,
                    err,
                    "group",
                    "describe",
                    id,
                    "--json",
                    "-b",
                    kafka.bootstrap());
            assertThat(out()).startsWith("{\n").contains("\"g\\u001b[2J\\nforged\"");

            Flotilla.run(
                    InputStream.nullInputStream(),
                    out,
                    err,
                    false,
                    true,
                    "group",
                    "seek",
                    id,
                    "--to-start",
                    "-b",
                    kafka.bootstrap());
            assertThat(err()).contains("g\\x1b[2J").doesNotContain("\033");
        }
    }

    private static FakeKafka withGroup(String id) throws IOException {
        FakeKafka kafka = new FakeKafka().topic("orders", 1);
        HostPort address = HostPort.parse(kafka.bootstrap());
        kafka.on(
                ApiKey.FIND_COORDINATOR,
                FindCoordinatorRequest.class,
                request -> FindCoordinatorResponse.builder()
                        .coordinators(List.of(FindCoordinatorResponse.Coordinator.builder()
                                .key(id)
                                .nodeId(1)
                                .host(address.host())
                                .port(address.port())
                                .build()))
                        .build());
        kafka.on(
                ApiKey.DESCRIBE_GROUPS,
                DescribeGroupsRequest.class,
                request -> DescribeGroupsResponse.builder()
                        .groups(List.of(DescribeGroupsResponse.Group.builder()
                                .groupId(id)
                                .groupState("Stable")
                                .protocolType("connect")
                                .members(List.of(DescribeGroupsResponse.Member.builder()
                                        .memberId("worker-1")
                                        .clientId("connect-a")
                                        .clientHost("/10.0.0.7")
                                        .build()))
                                .build()))
                        .build());
        kafka.on(
                ApiKey.OFFSET_FETCH,
                OffsetFetchRequest.class,
                request -> OffsetFetchResponse.builder()
                        .groups(List.of(
                                OffsetFetchResponse.Group.builder().groupId(id).build()))
                        .build());
        return kafka;
    }
}
