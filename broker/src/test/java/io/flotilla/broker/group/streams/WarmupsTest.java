package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.WARMUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.streams.StreamsBed.Member;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TaskOffset;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One member runs all four tasks, whose changelogs are long, and a second one joins. */
class WarmupsTest {
    private static final long END = 1_000_000;

    private final StreamsBed bed = new StreamsBed();
    private final Member a = bed.member("a", "one");
    private final Member b = bed.member("b", "two");

    @BeforeEach
    void start() {
        bed.changelogEnd = END;
        bed.settle(a);
    }

    @Test
    void aTaskMovesOnceItsReportedLagIsAcceptable() {
        bed.settle(a, b);
        assertThat(a.partitions(ACTIVE)).hasSize(4);
        assertThat(b.partitions(WARMUP)).containsExactly(2, 3);

        bed.changelogEnd = -1;
        b.offsets = Map.of(2, END - 10_001, 3, END - 10_000, 99, 0L);
        b.endOffsets = Map.of(2, END, 3, END);
        bed.settle(a, b);
        assertThat(b.partitions(ACTIVE)).containsExactly(3);
        assertThat(b.partitions(WARMUP)).containsExactly(2);
        assertThat(bed.describe().members().get(1).taskOffsets())
                .extracting(TaskOffset::partition)
                .containsExactly(2, 3);

        bed.configure("streams.acceptable.recovery.lag", 10_001);
        bed.settle(a, b);
        assertThat(b.partitions(ACTIVE)).containsExactly(2, 3);
        assertThat(b.heartbeat().acceptableRecoveryLag()).isEqualTo(10_001);
        assertThat(b.heartbeat().taskOffsetIntervalMs()).isEqualTo(60_000);
    }

    @Test
    void theWarmupStaysOpenUntilTheOwnerHasReleasedTheTask() {
        bed.settle(a, b);
        b.offsets = Map.of(2, END, 3, END);
        bed.settle(b);
        assertThat(b.partitions(WARMUP)).containsExactly(2, 3);

        a.heartbeat();
        a.heartbeat();
        b.send(b.request());
        b.heartbeat();
        assertThat(b.partitions(ACTIVE)).containsExactly(2, 3);
        assertThat(b.partitions(WARMUP)).isEmpty();
    }

    @Test
    void aMemberThatMissesItsPromotionIsNotFenced() {
        bed.settle(a, b);
        a.leave();
        b.send(b.request());

        b.heartbeat();
        assertThat(b.partitions(ACTIVE)).hasSize(4);
    }

    @Test
    void warmupsTakeTurnsAndSurviveAFailover() {
        bed.configure("streams.num.warmup.replicas", 1);
        bed.settle(a, b);
        bed.failOver();
        bed.settle(a, b);
        assertThat(b.partitions(WARMUP)).containsExactly(2);

        b.offsets = Map.of(2, END);
        b.endOffsets = Map.of(2, Long.MAX_VALUE);
        bed.settle(a, b);
        assertThat(b.partitions(ACTIVE)).containsExactly(2);
        assertThat(b.partitions(WARMUP)).containsExactly(3);

        bed.configure("streams.num.warmup.replicas", 0);
        bed.settle(a, b);
        assertThat(b.partitions(ACTIVE)).containsExactly(2, 3);
    }

    @Test
    void onlyAWarmupThatStopsAdvancingIsCutShort() {
        bed.configure("streams.task.offset.interval.ms", 15_000);
        for (long round = 1; round <= 9; round++) {
            b.offsets = Map.of(3, round);
            bed.settle(a, b);
            assertThat(b.partitions(ACTIVE)).isEmpty();
        }
        bed.settle(a, b);

        assertThat(b.partitions(ACTIVE)).containsExactly(2);
        assertThat(b.partitions(WARMUP)).containsExactly(3);
    }

    @Test
    void shortChangelogsNeedNoReport() {
        bed.changelogEnd = 10_000;
        bed.settle(a, b);

        assertThat(b.partitions(ACTIVE)).containsExactly(2, 3);
    }

    @Test
    void anOldMeasurementDoesNotCount() {
        bed.changelogEnd = 0;
        bed.settle(a, b);
        b.leave();
        for (int round = 0; round < 4; round++) {
            bed.settle(a);
        }
        bed.changelogEnd = END;
        bed.settle(a, b);

        assertThat(b.partitions(WARMUP)).hasSize(2);
    }

    @Test
    void anOwnerThatIsStillRestoringDoesNotKeepATask() {
        a.offsets = Map.of(3, 5L);
        a.endOffsets = Map.of(3, END);
        bed.settle(a, b);

        assertThat(b.partitions(ACTIVE)).containsExactly(3);
    }

    @Test
    void aClientOfVersion0GetsItsTasksAtOnce() {
        b.version = 0;
        bed.settle(a, b);

        assertThat(b.partitions(ACTIVE)).containsExactly(2, 3);
    }
}
