package io.flotilla.broker.cut;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HoldLimitTest {
    @Test
    void theHoldFollowsRoundTripsAndWorkUpToALimit() {
        HoldLimit limit = new HoldLimit();
        assertThat(limit.after(0)).isEqualTo(500);
        assertThat(limit.after(160)).isEqualTo(1_460);
        limit.worked(700);
        assertThat(limit.after(0)).isEqualTo(1_900);
        assertThat(limit.after(10_000)).isEqualTo(5_000);
    }
}
