package io.flotilla.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.output.ProgressLine;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.DecommissionProgress;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.BrokerState;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The progress of a decommission that copies 1 MiB a second. */
class ProgressTest {
    @Test
    void aPipeGetsAPlainLineEveryFiveSeconds() {
        assertThat(shown(false).lines())
                .containsExactly(
                        "  0%  10 replicas and 10.0 MiB to move", " 50%  5 replicas and 5.0 MiB to move, 5 s left");
    }

    @Test
    void aTerminalGetsABarThatIsRedrawnAndThenRemoved() {
        assertThat(shown(true))
                .contains("\r\033[K[########--------]  50%  5 replicas and 5.0 MiB to move, 5 s left\r")
                .doesNotContain("\n")
                .endsWith("\r\033[K");
    }

    private static String shown(boolean terminal) {
        StringWriter text = new StringWriter();
        try (ProgressLine line = new ProgressLine(new PrintWriter(text), terminal)) {
            DecommissionProgress progress = DecommissionProgress.of(broker(10));
            for (int second = 0; second < 10; second++) {
                progress = progress.next(broker(10 - second), Duration.ofSeconds(second));
                line.show(progress.elapsed(), progress.fraction(), DecommissionCommand.describe(progress));
            }
        }
        return text.toString();
    }

    private static Balancing.Broker broker(int replicas) {
        long bytes = (long) replicas << 20;
        return new Balancing.Broker(
                4,
                new HostPort("b", 1),
                null,
                BrokerState.DECOMMISSIONING,
                true,
                false,
                replicas,
                0,
                bytes,
                -1,
                -1,
                bytes,
                null,
                null);
    }
}
