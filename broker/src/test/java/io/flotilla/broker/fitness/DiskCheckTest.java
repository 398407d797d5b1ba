package io.flotilla.broker.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskCheckTest {
    private static final long MB = 1_000_000;
    private static final long MS = 1_000_000;
    private static final LogDir FAST = peer(125, 1, 0);

    private static LogDir peer(int megabytesPerSecond, int syncMs, int saturatedPercent) {
        return LogDir.builder()
                .bytesPerSecond(megabytesPerSecond * MB)
                .syncNanos(syncMs * MS)
                .saturatedPercent(saturatedPercent)
                .build();
    }

    private static boolean isSlow(DiskLoad load, LogDir... peers) {
        return DiskCheck.isSlowerThanMost(load, List.of(peers));
    }

    @Test
    void mostPeersMustBeFasterAndHaveTimeToSpare() {
        DiskLoad saturated = new DiskLoad(12 * MB, 12 * MB, MS, 1, 1);
        assertThat(isSlow(saturated, FAST, FAST)).isTrue();
        assertThat(isSlow(saturated)).isFalse();
        assertThat(isSlow(saturated, FAST, peer(125, 1, 90))).isFalse();
        assertThat(isSlow(saturated, FAST, peer(15, 1, 0))).isFalse();
        assertThat(isSlow(new DiskLoad(12 * MB, 12 * MB, MS, 1, 0), FAST, FAST)).isFalse();
    }

    @Test
    void slowSyncsCountOnlyAgainstPeersThatReportQuickOnes() {
        DiskLoad slowSyncs = new DiskLoad(12 * MB, MB, 500 * MS, 1, 0);
        assertThat(isSlow(slowSyncs, LogDir.builder().build())).isFalse();
        assertThat(isSlow(slowSyncs, peer(125, 400, 0))).isFalse();
        assertThat(isSlow(slowSyncs, FAST)).isTrue();
    }
}
