package io.flotilla.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.options.CommandException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class StepTest {
    private final Step step = new Step(note -> {}, 0);

    @Test
    void aMeasurementThatHangsIsGivenUp() {
        assertThatThrownBy(() -> step.run(Duration.ofMillis(20), () -> {
                    new CountDownLatch(1).await();
                    return Map.of();
                }))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("not done within its limit");
    }

    @Test
    void anyFailureGivesItsReasonAndKeepsTheFiguresSoFar() {
        assertThatThrownBy(() -> step.run(Duration.ofMinutes(1), () -> {
                    step.save("led_s", 3);
                    throw new IllegalStateException("no restart");
                }))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("no restart");
        assertThat(step.figures()).isEqualTo(Map.of("led_s", 3.0));
    }
}
