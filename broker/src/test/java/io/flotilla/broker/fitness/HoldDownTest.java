package io.flotilla.broker.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HoldDownTest {
    private static final int NEVER = 10_000;
    private static final Problem LOSSY = Problem.of(Reason.LOSSY_LINK, "stalls");

    private final HoldDown holdDown = new HoldDown();

    private int checksUntil(boolean fit, Problem... observed) {
        int checks = 1;
        while (holdDown.update(List.of(observed)).isFit() != fit && checks < NEVER) {
            checks++;
        }
        return checks;
    }

    @Test
    void eachRelapseDoublesTheRecoveryUntilTheBrokerHasBeenFitForLong() {
        for (int recovery : List.of(30, 60, 120, 240, 480, 960, 960)) {
            assertThat(checksUntil(false, LOSSY)).isEqualTo(3);
            assertThat(checksUntil(true)).isEqualTo(recovery);
        }
        assertThat(checksUntil(false)).isEqualTo(NEVER);
        assertThat(checksUntil(false, LOSSY)).isEqualTo(3);
        assertThat(checksUntil(true)).isEqualTo(30);
    }

    @Test
    void aFullDiskCountsAtOnceAndOnlyForItsDirectory() {
        Verdict verdict = holdDown.update(List.of(new Problem(Reason.DISK_FULL, "/a", "full", false)));
        assertThat(verdict.in("/a").isFit()).isFalse();
        assertThat(verdict.in("/b").isFit()).isTrue();
        assertThat(holdDown.update(List.of()).problems())
                .containsExactly(new Problem(Reason.DISK_FULL, "/a", "full", true));
    }

    @Test
    void aMinorityNeedsNoRecovery() {
        assertThat(checksUntil(false, Problem.of(Reason.MINORITY, "alone"))).isEqualTo(3);
        assertThat(checksUntil(true)).isEqualTo(1);
    }
}
