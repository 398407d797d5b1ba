package io.flotilla.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.ClientException;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeClusterResponse.Broker;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MinorityExitTest {
    @Test
    void aFailingOperationMovesToABrokerBeyondTheCut() throws IOException {
        try (FakeKafka other = describing(2, List.of());
                FakeKafka cutOff = describing(1, List.of(unreached(other)));
                KafkaClient client = KafkaClient.connect(cutOff.bootstrap(), 30_000)) {
            client.retry(() -> {
                if (client.call(DescribeClusterRequest.builder().build(), DescribeClusterResponse.class)
                                .controllerId()
                        == 1) {
                    throw ClientException.of(ErrorCode.NOT_CONTROLLER, "asking", null);
                }
            });
            assertThat(other.requests(DescribeClusterRequest.class)).hasSize(1);
        }
    }

    @Test
    void aSurvivorKeepsTheConnection() throws IOException {
        ClientProfile profile = ClientProfile.ofCommands(ClientSecurity.PLAINTEXT);
        FakeKafka dead = new FakeKafka();
        try (FakeKafka survivor = describing(1, List.of(unreached(dead)));
                BrokerConnection connection =
                        BrokerConnection.open(HostPort.parse(survivor.bootstrap()), profile, 30_000)) {
            dead.close();
            assertThat(MinorityExit.leave(connection, profile)).isSameAs(connection);
            assertThat(connection.isOpen()).isTrue();
        }
    }

    private static Broker unreached(FakeKafka broker) {
        HostPort address = HostPort.parse(broker.bootstrap());
        return new Broker(2, address.host(), address.port(), null, true);
    }

    private static FakeKafka describing(int controller, List<Broker> brokers) throws IOException {
        var response = DescribeClusterResponse.builder()
                .clusterId("test")
                .controllerId(controller)
                .brokers(brokers)
                .build();
        return new FakeKafka().on(ApiKey.DESCRIBE_CLUSTER, DescribeClusterRequest.class, request -> response);
    }
}
