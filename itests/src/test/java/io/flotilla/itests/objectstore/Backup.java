package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import org.apache.kafka.clients.admin.Admin;

/** The backup of a running cluster. */
public final class Backup {
    private Backup() {}

    /** Waits until the store has everything. */
    public static void await(Cli cli) {
        Await.untilAsserted(() -> {
            JsonNode status = cli.json("backup status");
            assertThat(status.get("caughtUp").asBoolean()).as("%s", status).isTrue();
        });
    }

    static String clusterId(Clients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            return Clients.get(admin.describeCluster().clusterId());
        }
    }
}
