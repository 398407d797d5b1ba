package io.flotilla.broker.objectstore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class CutScheduleTest {
    private final CutSchedule schedule = new CutSchedule(60_000);

    @Test
    void onlyAttemptsThatUsedUpTheirHoldBackOff() {
        assertRetry(false, 15_000);
        assertRetry(true, 15_000);
        assertRetry(true, 30_000);
        assertRetry(true, 60_000);
        assertRetry(true, 60_000);
        schedule.saved(Map.of());
        assertRetry(true, 15_000);
    }

    private void assertRetry(boolean hasUsedUpHold, long delayMs) {
        schedule.failed(0, hasUsedUpHold);
        assertThat(schedule.isDue(delayMs - 1)).isFalse();
        assertThat(schedule.isDue(delayMs)).isTrue();
    }

    @Test
    void onlyAPauseAfterNewCommitsBringsACutForward() {
        schedule.begun(0);
        schedule.saved(activity(1));
        long nowMs = 0;
        for (long highWatermark : new long[] {1, 1, 2, 3}) {
            nowMs += 5_000;
            schedule.watched(nowMs, activity(highWatermark));
            assertThat(schedule.isDue(nowMs)).isFalse();
        }

        schedule.watched(25_000, activity(3));
        assertThat(schedule.isDue(25_000)).isTrue();
        assertThat(schedule.watches(84_999)).isFalse();
    }

    private static Map<PartitionId, Long> activity(long highWatermark) {
        return Map.of(new PartitionId(new UUID(1, 2), 0), highWatermark);
    }
}
