package io.flotilla.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentAppendsTest {
    private long nowMs = -20_000;
    private final RecentAppends recent = new RecentAppends(() -> TimeUnit.MILLISECONDS.toNanos(nowMs));

    @Test
    void whatTheLogHeldAtItsOpeningIsNotRecent() {
        assertThat(recent.contains(99)).isFalse();
        recent.add(100);
        assertThat(recent.contains(99)).isFalse();
        assertThat(recent.contains(100)).isTrue();
    }

    @Test
    void anEntryIsRecentForFiveToTenSecondsAtAnyRate() {
        Random random = new Random(1);
        List<Long> appendedMs = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            recent.add(appendedMs.size());
            appendedMs.add(nowMs);
            nowMs += random.nextInt(1 << random.nextInt(15));
            for (int index = 0; index < appendedMs.size(); index++) {
                long ageMs = nowMs - appendedMs.get(index);
                if (ageMs < 5_000 || ageMs >= 10_000) {
                    assertThat(recent.contains(index)).as("after %d ms", ageMs).isEqualTo(ageMs < 5_000);
                }
            }
        }
    }

    @Test
    void entriesThatReplaceTruncatedOnesAreRecent() {
        recent.add(100);
        recent.add(90);
        assertThat(recent.contains(90)).isTrue();
        assertThat(recent.contains(89)).isFalse();
    }
}
