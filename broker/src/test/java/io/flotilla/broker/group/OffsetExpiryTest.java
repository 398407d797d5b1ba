package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.CHECK_MS;
import static io.flotilla.broker.group.GroupBed.RETENTION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestMemory;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Without an operator's setting, offsets stay for as long as their topic keeps the group's next record. */
class OffsetExpiryTest {
    private final StartBed group = new StartBed();

    @BeforeEach
    void useTheDefault() {
        group.bed.keepsUnread = true;
    }

    @Test
    void anUnreadRecordKeepsAllPositionsInItsTopicUntilItExpires() {
        stopAt(3);
        passTheTime();
        assertThat(group.fetch("t")).isEqualTo(Map.of(0, 3L, 1, 0L, 2, 0L));

        group.logs.deleteBefore("t", 0, 4);
        group.bed.loop.advance(CHECK_MS);
        assertGone();
    }

    @Test
    void soDoesOneAfterAStart() {
        stopAt(10);
        group.logs.append("t", 2, 1);
        passTheTime();

        assertThat(group.fetch("t")).hasSize(3);
    }

    @Test
    void soDoesALeaderThatDoesNotAnswer() {
        stopAt(10);
        group.logs.frozen.add(1);
        passTheTime();

        assertThat(group.fetch("t")).hasSize(3);
    }

    @Test
    void aGroupThatHasReadAllExpires() {
        stopAt(10);
        passTheTime();

        assertGone();
    }

    @Test
    void anOperatorsTimeHolds() {
        group.bed.keepsUnread = false;
        stopAt(3);
        passTheTime();

        assertGone();
    }

    @Test
    void keptOffsetsGoAsSoonAsMemoryIsShort() {
        stopAt(3);
        passTheTime();
        group.bed.heap.pool().add(TestMemory.LIMIT * 4 / 5);
        group.bed.loop.advance(2_000);

        assertThat(group.bed.state()).isNull();
    }

    @Test
    void offsetsWithinTheirTimeStayWhenMemoryIsShort() {
        stopAt(3);
        TestMemory.fill(group.bed.heap);
        group.bed.loop.advance(RETENTION_MS - CHECK_MS);

        assertThat(group.fetch("t")).hasSize(3);
    }

    @Test
    void aVisitorOfATopicWithRecordsEndsAtTheNextCheck() {
        group.logs.append("t", 1, 1);
        group.logs.append("t", 2, 1);
        group.start("t");
        group.stop();
        group.bed.loop.advance(CHECK_MS);

        assertGone();
    }

    @Test
    void aGroupThatWaitsForItsFirstRecordGetsTheUsualTimeAndNoMore() {
        group.start("t");
        group.stop();
        group.logs.append("t", 1, 1);
        group.bed.loop.advance(RETENTION_MS - CHECK_MS);
        assertThat(group.fetch("t")).containsOnlyKeys(1, 2);

        group.bed.loop.advance(2 * CHECK_MS);
        assertGone();
    }

    @Test
    void noStartTakesThePlaceOfAnExpiredOffset() {
        group.bed.keepsUnread = false;
        group.start("t");
        group.commit("t", 1, 5);
        group.stop();
        group.bed.loop.advance(RETENTION_MS / 2);
        group.commitAlone("t", 0, 10);
        group.bed.loop.advance(RETENTION_MS / 2 + CHECK_MS);

        assertThat(group.fetch("t")).containsOnlyKeys(0, 2);
    }

    private void stopAt(long offset) {
        group.start("t");
        group.commit("t", 0, offset);
        group.stop();
    }

    private void passTheTime() {
        group.bed.loop.advance(RETENTION_MS + 2 * CHECK_MS);
    }

    private void assertGone() {
        assertThat(group.bed.state()).isNull();
        assertThat(group.bed.heap.usedBytes()).isZero();
    }
}
