package io.flotilla.itests.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.testkit.FlotillaContainer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Network;

/** The test kit's container, with the project's image. */
@Tag("full")
class FlotillaContainerTest {
    @Test
    void clientsOnTheHostAndInAContainerExchangeRecords() throws Exception {
        String image = DockerImages.flotilla();
        try (Network network = Network.newNetwork();
                FlotillaContainer flotilla = new FlotillaContainer(image)
                        .withNetwork(network)
                        .withNetworkAliases("broker")
                        .withProperty("broker.rack", "west")) {
            flotilla.start();
            Clients host = new Clients(flotilla.getBootstrapServers());
            host.produce(new TopicPartition("orders", 0), "from the host");

            String read = Command.of("docker", "run", "--rm", "--network", network.getId())
                    .and("--entrypoint", "/opt/flotilla/bin/flotilla", image)
                    .and("consume", "orders", "--from-beginning", "--until-end")
                    .and("--bootstrap", flotilla.getNetworkBootstrapServers())
                    .run()
                    .orFail()
                    .output();

            assertThat(read).contains("from the host");
            assertThat(flotilla.getNetworkBootstrapServers()).isEqualTo("broker:19092");
            try (Admin admin = host.admin()) {
                assertThat(admin.describeCluster().nodes().get())
                        .extracting(Node::rack)
                        .containsExactly("west");
            }
        }
    }
}
