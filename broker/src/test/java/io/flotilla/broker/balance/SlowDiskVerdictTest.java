package io.flotilla.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowDiskVerdictTest {
    private static final long MB = 1_000_000;
    private static final long MS = 1_000_000;
    private static final int NEVER = 10_000;
    private static final DiskLoad SATURATED = new DiskLoad(12 * MB, 12 * MB, MS, 1, 1);
    private static final DiskLoad KEEPING_UP = new DiskLoad(12 * MB, 12 * MB, MS, 1, 0);
    private static final LogDir FAST = peer(125, 1, 0);

    private final SlowDiskVerdict verdict = new SlowDiskVerdict();

    private static LogDir peer(int megabytesPerSecond, int syncMs, int saturatedPercent) {
        return LogDir.builder()
                .bytesPerSecond(megabytesPerSecond * MB)
                .syncNanos(syncMs * MS)
                .saturatedPercent(saturatedPercent)
                .build();
    }

    private int secondsUntil(boolean slow, DiskLoad load, LogDir... peers) {
        int seconds = 1;
        while (verdict.update(load, List.of(peers)) != slow && seconds < NEVER) {
            seconds++;
        }
        return seconds;
    }

    @Test
    void eachRelapseDoublesTheRecoveryUntilTheDiskHasBeenGoodForLong() {
        for (int recovery : List.of(30, 60, 120, 240, 480, 960, 960)) {
            assertThat(secondsUntil(true, SATURATED, FAST, FAST)).isEqualTo(3);
            assertThat(secondsUntil(false, KEEPING_UP)).isEqualTo(recovery);
        }
        assertThat(secondsUntil(true, KEEPING_UP, FAST, FAST)).isEqualTo(NEVER);
        assertThat(secondsUntil(true, SATURATED, FAST, FAST)).isEqualTo(3);
        assertThat(secondsUntil(false, KEEPING_UP)).isEqualTo(30);
    }

    @Test
    void mostPeersMustBeFasterAndHaveTimeToSpare() {
        assertThat(secondsUntil(true, SATURATED)).isEqualTo(NEVER);
        assertThat(secondsUntil(true, SATURATED, FAST, peer(125, 1, 90))).isEqualTo(NEVER);
        assertThat(secondsUntil(true, SATURATED, FAST, peer(15, 1, 0))).isEqualTo(NEVER);
    }

    @Test
    void slowSyncsCountOnlyAgainstPeersThatReportQuickOnes() {
        DiskLoad slowSyncs = new DiskLoad(12 * MB, MB, 500 * MS, 1, 0);
        assertThat(secondsUntil(true, slowSyncs, LogDir.builder().build())).isEqualTo(NEVER);
        assertThat(secondsUntil(true, slowSyncs, peer(125, 400, 0))).isEqualTo(NEVER);
        assertThat(secondsUntil(true, slowSyncs, FAST)).isEqualTo(3);
    }
}
