package io.flotilla.cli.cluster;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.cli.local.LocalBroker;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.cli.options.CommandConfig;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Connects to a local cluster, and keeps its files in step with the brokers that it still has. */
@NullMarked
final class LocalMembers {
    private static final long ASK_TIMEOUT_MS = 3_000;

    private LocalMembers() {}

    /** Connects as the super user, if the cluster has one. */
    static KafkaClient connect(LocalCluster cluster, long timeoutMs) {
        ClientSecurity security = cluster.isSecure()
                ? new CommandConfig(cluster.adminFile()).security(warning -> {})
                : ClientSecurity.PLAINTEXT;
        return KafkaClient.connect(cluster.bootstrap(), security, timeoutMs, failure -> false);
    }

    /** Opens a cluster and, if it can be asked, marks the brokers that have been decommissioned since the last time. */
    static LocalCluster open(Path dir) throws IOException {
        LocalCluster cluster = LocalCluster.open(dir);
        if (cluster.running().isEmpty()
                || cluster.brokers().stream()
                        .anyMatch(broker -> !broker.problems().isEmpty())) {
            return cluster;
        }
        List<LocalBroker> absent = cluster.brokers().stream()
                .filter(broker -> broker.hasJoined() && !broker.ready())
                .toList();
        if (absent.isEmpty()) {
            return cluster;
        }
        try (KafkaClient client = connect(cluster, ASK_TIMEOUT_MS)) {
            // The metadata leader answers this; another broker might not have heard of a new one yet.
            Balancing.Status status = new Balancing(client).status();
            return cluster.withDecommissioned(absent.stream()
                    .filter(broker -> status.broker(broker.id()).isEmpty())
                    .toList());
        } catch (ClientException | ConfigException e) {
            return cluster;
        }
    }
}
