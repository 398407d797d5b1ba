package io.flotilla.itests.soak.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * Backs up the topic of {@link CompactedLoad}, beside the tiered topics, the schemas and the cluster's state. At the end the backup must
 * catch up and be intact, so this load finishes after all others.
 */
public final class BackupLoad implements Load {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The states in which every partition has a leader and a copy, and none has a problem. */
    private static final Set<String> WORKING = Set.of("behind", "caught_up");

    private final Login admin;
    private final Repeater watcher;
    private volatile long savedOffset;

    public BackupLoad(Journal journal, Login admin) {
        this.admin = admin;
        admin.retry("cluster config set log.backup.enable=false");
        admin.retry("topic alter " + CompactedLoad.TOPIC + " -c backup.enable=true");
        watcher = new Repeater(journal, "backup", Duration.ofSeconds(5), this::watch);
    }

    private void watch() throws IOException {
        JsonNode status = status();
        boolean stateIsSaved = status.path("clusterLagMs").asLong(-1) == 0;
        for (JsonNode topic : status.path("topics")) {
            String name = topic.get("name").asText();
            String state = topic.get("state").asText();
            if (stateIsSaved && name.equals(CompactedLoad.TOPIC) && WORKING.contains(state)) {
                savedOffset = topic.findValues("savedOffset").stream()
                        .mapToLong(JsonNode::asLong)
                        .min()
                        .orElseThrow();
            }
        }
    }

    /** Has no fields if a fault fails the command. */
    private JsonNode status() throws IOException {
        return JSON.readTree(admin.cli().run("backup status --json").output());
    }

    /** The lowest saved offset of the topic's partitions, as of the last time that the cluster's state was saved too. */
    @Override
    public long progress() {
        return savedOffset;
    }

    @Override
    public String finish() throws InterruptedException {
        watcher.stop();
        Await.until(
                PATIENCE,
                () -> "the backup catches up: " + admin.cli().run("backup status"),
                () -> status().path("caughtUp").asBoolean());
        return admin.cli().out("backup verify").strip();
    }
}
