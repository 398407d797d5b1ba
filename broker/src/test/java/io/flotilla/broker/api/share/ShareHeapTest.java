package io.flotilla.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.FullPools;
import io.flotilla.wire.frame.ErrorCode;
import org.junit.jupiter.api.Test;

/** How share sessions and share partitions keep to their part of the heap. */
class ShareHeapTest extends ShareFixture {
    @Test
    void aFullBrokerOpensNoSessionAndServesExistingOnes() {
        Member member = new Member();
        assertThat(member.fetch()).isEmpty();
        FullPools.exhaust(heap);

        Member late = new Member();
        var answer = late.send(late.request());
        cluster.await(answer::isDone);
        assertThat(ErrorCode.of(answer.join().errorCode())).isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
        produce(1);
        assertThat(member.fetch()).containsExactly("0-0#1");
    }

    @Test
    void withoutHeapOnlyTheResponseOfAnIdleFetchWaits() {
        Member member = new Member();
        assertThat(member.fetch()).isEmpty();
        FullPools.exhaust(heap);
        var answer = member.send(member.request().maxWaitMs(10_000));
        cluster.loop.advance(100);
        assertThat(ranges(answer)).isEmpty();
        assertThat(member.client.responseDelays).containsExactly(10_000);
    }

    @Test
    void aSharePartitionWaitsForRoomAndFreesItWhenIdle() {
        produce(1);
        long others = FullPools.leaveSpare(heap, 1_000); // Leaves room for a session, but not for a partition.

        Member member = new Member();
        assertThat(member.fetch()).isEmpty();

        heap.add(-others);
        assertThat(member.fetch()).containsExactly("0-0#1");
        member.close();
        cluster.loop.advance(125_000);
        assertThat(heap.usedBytes()).isZero();
    }
}
