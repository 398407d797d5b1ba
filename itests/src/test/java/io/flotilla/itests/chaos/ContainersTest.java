package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.check.Event.Note;
import io.flotilla.check.History;
import io.flotilla.check.Violation;
import io.flotilla.itests.containers.DockerImages;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;

/**
 * Three containers of the project's image, one of which loses its network and gets it back, under clients on the host. {@link
 * DockerImages} says what it needs.
 */
@Tag("full")
final class ContainersTest {
    private static final int BROKERS = 3;
    private static final int PARTITIONS = 6;
    private static final int CUT_OFF = 2;
    private static final int CUT_OFF_SECONDS = 5;
    private static final int SHOWN = 10;

    @Test
    void aContainerLosesItsNetworkAndGetsItBack() throws Exception {
        assumeTrue(dockerAnswers(), "no Docker engine answers");
        String image = DockerImages.flotilla();
        Path directory = TestDirectory.empty("containers");
        long begin = System.nanoTime();
        History history = new History(() -> (System.nanoTime() - begin) / 1_000_000);
        try (Containers cluster = new Containers(image, BROKERS);
                Workload workload = new Workload(cluster.bootstrap(), PARTITIONS, history)) {
            workload.awaitProgress(Settling.RECOVERY);
            workload.longestGap();
            cluster.disconnect(CUT_OFF);
            history.add(new Note("container " + CUT_OFF + " has no network"));
            TimeUnit.SECONDS.sleep(CUT_OFF_SECONDS);
            workload.awaitProgress(Settling.RECOVERY);
            cluster.connect(CUT_OFF);
            history.add(new Note("container " + CUT_OFF + " has its network back"));
            workload.awaitProgress(Settling.RECOVERY);
            System.out.printf(
                    "longest time without acknowledgements of a partition: %d ms%n",
                    workload.longestGap().toMillis());
            List<Violation> violations = new Settling(history, workload, () -> cluster.copyData(directory)).settle();
            assertThat(violations).as(Violation.report(violations, SHOWN)).isEmpty();
        }
    }

    /** An engine that Testcontainers cannot use, because it would have to pull an image say, counts as none. */
    private static boolean dockerAnswers() {
        try {
            return DockerClientFactory.instance().isDockerAvailable();
        } catch (RuntimeException e) {
            return false;
        }
    }
}
