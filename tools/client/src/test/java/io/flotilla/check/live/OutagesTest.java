package io.flotilla.check.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.live.Outages.Outage;
import io.flotilla.check.live.Outages.Stall;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutagesTest {
    private final Outages outages = new Outages();

    @Test
    void overlappingStallsAreOneOutageFromTheEarliestStart() {
        outages.observe(1_500, List.of(new Stall("b", 1_000, null)));
        outages.observe(2_000, List.of(new Stall("a", 900, "refused"), new Stall("b", 1_000, "timed out")));
        outages.observe(2_500, List.of(new Stall("a", 900, "refused")));
        assertThat(outages.list(2_600)).containsExactly(new Outage(900, 1_700, false, List.of("a", "b"), "refused"));

        outages.observe(3_000, List.of());

        assertThat(outages.list(9_000)).containsExactly(new Outage(900, 2_100, true, List.of("a", "b"), "refused"));
    }

    @Test
    void noTimeCountsTwice() {
        outages.observe(1_000, List.of(new Stall("a", 0, null)));
        outages.observe(1_100, List.of());
        outages.observe(2_000, List.of(new Stall("b", 50, null)));

        assertThat(outages.list(2_000)).extracting(Outage::startMs).containsExactly(0L, 1_100L);
    }

    @Test
    void laterOutagesAreOnlyCounted() {
        for (long time = 0; time < 2 * Outages.MAX_LISTED; time++) {
            outages.observe(2 * time, List.of(new Stall("a", 2 * time, null)));
            outages.observe(2 * time + 1, List.of());
        }

        assertThat(outages.count()).isEqualTo(2 * Outages.MAX_LISTED);
        assertThat(outages.list(0)).hasSize(Outages.MAX_LISTED);
    }
}
