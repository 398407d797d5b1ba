package io.flotilla.broker.objectstore.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.coordinator.TestLoop;
import org.junit.jupiter.api.Test;

class StoreHealthTest {
    @Test
    void anOutageGetsOneLineAtEachEndAndAFlappingStoreNoMore() {
        TestLoop clock = new TestLoop();
        StoreHealth health = new StoreHealth(clock);
        try (LoggedLines log = new LoggedLines(StoreHealth.class)) {
            health.succeeded();
            health.failed("Connection refused");
            clock.advance(5_000);
            health.failed("Timed out");
            assertThat(health.problem()).isEqualTo("Timed out");
            for (int i = 0; i < 100; i++) {
                health.failed("Slow down");
                health.succeeded();
            }

            assertThat(health.problem()).isNull();
            assertThat(log.lines())
                    .containsExactly(
                            "Cannot use the object store; uploads and reads of tiered records wait: Connection refused",
                            "The object store is back after 5 s");
        }
    }
}
