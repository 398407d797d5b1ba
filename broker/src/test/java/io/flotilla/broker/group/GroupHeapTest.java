package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static io.flotilla.broker.group.GroupBed.SESSION_MS;
import static io.flotilla.wire.frame.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.group.GroupBed.Client;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How classic groups and offsets keep to {@code group.coordinator.max.heap.bytes}. */
class GroupHeapTest {
    private static final int LARGE = 100_000;

    private final GroupBed bed = new GroupBed();

    @Test
    void aFullBrokerRefusesNewGroupsAndServesExistingOnes() {
        long others = TestMemory.fill(bed.heap);
        assertThat(refusal(bed.client("t").join())).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(refusal(commit("other", 0, ""))).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(bed.ask(GroupMachine::list)).isEmpty();

        bed.heap.pool().add(-others);
        assertThat(commit(GROUP, 0, "").join()).containsExactly(NONE);
        TestMemory.fill(bed.heap);
        Client member = bed.client("t");
        bed.stabilize(member);
        assertThat(member.commit("another", 1)).isEqualTo(NONE);
    }

    @Test
    void withoutAReserveMembersStayAndCommitButNothingGrows() {
        Client member = bed.client("t");
        bed.stabilize(member);
        member.commit("t", 1);
        bed.loop.advance(SESSION_MS / 2);
        TestMemory.exhaust(bed.heap);

        assertThat(refusal(bed.client("t").join())).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(refusal(member.commitLater("another", 1))).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(member.commit("t", 2)).isEqualTo(NONE);
        member.joined(member.join());
        assertThat(refusal(member.sync(Map.of(member.id, new byte[1_000])))).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        member.protocols = List.of(new Protocol("range", new byte[LARGE]));
        assertThat(refusal(member.join())).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(member.leave()).isEqualTo(NONE);
    }

    @Test
    void aMemberCountsAtOnceAndUntilItsSessionEnds() {
        Client member = bed.client(new Protocol("range", new byte[LARGE]));
        assertThat(member.join()).isNotDone();
        assertThat(bed.heap.usedBytes()).isBetween((long) LARGE, 2L * LARGE);

        bed.loop.advance(SESSION_MS);
        assertThat(bed.heap.usedBytes()).isBetween((long) LARGE, 2L * LARGE);
        bed.loop.advance(2L * SESSION_MS);
        assertThat(bed.heap.usedBytes())
                .as("an empty group with two rebalances")
                .isLessThan(2_000);
    }

    @Test
    void rebalancesAndExpiredSessionsLeaveNothingCounted() {
        Client first = bed.client("t");
        Client second = bed.client("t");
        bed.stabilize(first, second);
        first.commit("t", 1);
        second.leave();
        first.protocols = List.of(new Protocol("range", new byte[LARGE]));
        first.joined(first.join());
        assertThat(first.sync(Map.of(first.id, new byte[1_000]))).isCompleted();
        bed.loop.advance(3L * SESSION_MS);
        assertThat(bed.delete()).isEqualTo(NONE);
        assertThat(bed.heap.usedBytes()).isZero();
    }

    @Test
    void aWeekOfAbandonedGroupsFitsInTheSmallestGuarantee() {
        for (int partition = 0; partition < 100; partition++) {
            commit("report-" + "0".repeat(32), partition, "").join();
        }
        assertThat(5_040 * bed.heap.usedBytes())
                .isLessThan(
                        new MemoryPlan(512 << 20, 0, () -> 0).pool(Pool.GROUPS).guaranteedBytes());
    }

    @Test
    void joinsThatFailDoNotAddUp() {
        Client stranger = bed.client(new Protocol("range", new byte[LARGE]));
        stranger.id = "unknown";
        for (int i = 0; i < 100; i++) {
            assertThat(stranger.join().join().error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        }
        assertThat(bed.heap.usedBytes()).isZero();
    }

    @Test
    void offsetsCountOnTheirCoordinatorUntilTheyAreDeleted() {
        for (int partition = 0; partition < 100; partition++) {
            commit(GROUP, partition, "m".repeat(100)).join();
        }
        bed.loop.advance(SESSION_MS);
        long used = bed.heap.usedBytes();
        assertThat(used).isBetween(20_000L, 40_000L);

        bed.failOver();
        assertThat(bed.heap.usedBytes()).isEqualTo(used);
        assertThat(bed.delete()).isEqualTo(NONE);
        bed.loop.advance(SESSION_MS);
        assertThat(bed.heap.usedBytes()).isZero();
    }

    @Test
    void aCoordinatorLoadsMoreThanItsLimitAndItsGroupsGoOn() {
        commit(GROUP, 0, "").join();
        bed.heap.pool().add(3 * TestMemory.LIMIT);
        bed.failOver();
        assertThat(commit(GROUP, 1, "").join()).containsExactly(NONE);
        assertThat(refusal(commit("other", 0, ""))).isEqualTo(COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void offsetsInATransactionNeedRoomToo() {
        commit(GROUP, 0, "").join();
        TestMemory.exhaust(bed.heap);
        assertThat(refusal(bed.submit(machine -> machine.commitInTransaction(command(GROUP, 0, "")))))
                .isEqualTo(COORDINATOR_NOT_AVAILABLE);
    }

    private CompletableFuture<List<ErrorCode>> commit(String groupId, int partition, String metadata) {
        return bed.submit(machine -> machine.commit(command(groupId, partition, metadata)));
    }

    private static CommitCommand command(String groupId, int partition, String metadata) {
        return new CommitCommand(
                groupId,
                new MemberIdentity("", null),
                -1,
                -1,
                false,
                List.of(GroupBed.offset("t", partition, 1, metadata)));
    }

    private static ErrorCode refusal(CompletableFuture<?> answer) {
        return answer.handle((result, failure) -> failure == null ? NONE : CoordinatorException.errorOf(failure))
                .getNow(NONE);
    }
}
