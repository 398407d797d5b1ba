package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.sim.world.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With the rules that one broker has in every seed, the simulator's few records lead to snapshots within a segment. */
@Tag("ci")
class CrashReplayTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void aRunningLogAndARecoveredOneWriteSnapshots() throws IOException {
        cluster.runAs(Variant.RIGHT.switchingJournal());
        cluster.start(3);
        cluster.createTopic("t", 1);
        append(200);
        cluster.run(2_000);
        assertThat(numbers(SegmentFiles.SNAPSHOT)).anyMatch(index -> index > 0);

        append(20);
        cluster.broker(1).kill();
        cluster.broker(1).start();
        append(1);
        assertThat(numbers(SegmentFiles.SNAPSHOT)).anyMatch(index -> index > 220);
        assertThat(numbers(SegmentFiles.LOG)).containsExactly(0L);
    }

    private void append(int records) {
        cluster.runUntil(() -> cluster.broker(1).isReady() && cluster.leaderOf("t-0") == 1);
        Replica leader = cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findAny()
                .orElseThrow();
        for (int i = 0; i < records; i++) {
            cluster.append(leader);
        }
    }

    private List<Long> numbers(String suffix) throws IOException {
        return SegmentFiles.numbers(cluster.broker(1).disk().files(), Path.of("/data/t-0"), suffix);
    }
}
