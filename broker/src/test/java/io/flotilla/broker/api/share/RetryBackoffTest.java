package io.flotilla.broker.api.share;

import static io.flotilla.broker.share.Acknowledgement.Type.ACCEPT;
import static io.flotilla.broker.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.share.MemoryStateStore.Fate;
import io.flotilla.broker.share.deadletter.DeadLetter;
import org.junit.jupiter.api.Test;

/** When released records return. Times are virtual. */
final class RetryBackoffTest extends ShareFixture {
    private static final String BACKOFF = "share.redelivery.backoff.ms";
    private static final String MAX_BACKOFF = "share.redelivery.backoff.max.ms";

    private Member holding(int count, int backoffMs) {
        config.put(BACKOFF, String.valueOf(backoffMs));
        produce(count);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-" + (count - 1) + "#1");
        return member;
    }

    private Member releasing(int count, int backoffMs) {
        Member member = holding(count, backoffMs);
        member.acknowledge(0, count - 1, RELEASE);
        return member;
    }

    @Test
    void onAQuietTopicTheWaitDoublesUpToTheLongestAndTheDeadLetterDoesNotWait() {
        config.put(MAX_BACKOFF, "1500");
        config.put("errors.deadletterqueue.topic.name", "dlq.jobs");
        Member member = releasing(1, 300);
        int delivery = 2;
        for (int waitMs : new int[] {300, 600, 1_200, 1_500}) {
            assertThat(member.fetchDueIn(waitMs)).containsExactly("0-0#" + delivery++);
            member.acknowledge(0, 0, RELEASE);
        }
        assertThat(deadLetters).containsExactly(new DeadLetter(0, 5, false));
    }

    @Test
    void expiredLocksAreCountedUntilNoneHasExpiredForMinutes() {
        Member member = holding(3, 0);
        cluster.loop.advance(31_000);
        assertThat(member.fetch()).containsExactly("0-2#2");
        member.acknowledge(0, 0, RELEASE);
        cluster.loop.advance(31_000);
        assertThat(counts().expiredLocks()).isEqualTo(5);

        // A backoff keeps the unused share partition loaded.
        config.put(BACKOFF, "1");
        cluster.loop.advance(300_000);
        assertThat(counts().expiredLocks()).isEqualTo(5);
        cluster.loop.advance(31_000);
        assertThat(counts().expiredLocks()).isZero();
    }

    @Test
    void aShortWaitOvertakesALongOneThatSetTheTimer() {
        Member member = holding(2, 200);
        member.acknowledge(0, 0, RELEASE);
        assertThat(member.fetchDueIn(200)).containsExactly("0-0#2");
        member.acknowledge(0, 0, RELEASE);
        member.acknowledge(1, 1, RELEASE);
        assertThat(member.fetchDueIn(200)).containsExactly("1-1#2");
        assertThat(member.fetchDueIn(200 - SLACK_MS)).containsExactly("0-0#3");
    }

    @Test
    void anExpiredLockWaitsAndAClosedSessionDoesNot() {
        holding(1, 2_500).close();
        assertThat(new Member().fetch()).containsExactly("0-0#2");
        cluster.loop.advance(30_000);
        assertThat(new Member().fetchDueIn(5_000)).containsExactly("0-0#3");
    }

    @Test
    void aNewLeaderRestartsTheWaitOfThatDelivery() {
        Member member = releasing(1, 1_200);
        assertThat(member.fetchDueIn(1_200)).containsExactly("0-0#2");
        member.acknowledge(0, 0, RELEASE);
        assertThat(new Member(cluster.depose(leader)).fetchDueIn(2_400)).containsExactly("0-0#3");
    }

    @Test
    void exhaustedRecordsNeitherWaitNorKeepTheirLocksAtANewLeader() {
        config.put("share.delivery.count.limit", "2");
        config.put("share.partition.max.record.locks", "100");
        Member member = releasing(100, 10_000);
        assertThat(member.fetchDueIn(10_000)).containsExactly("0-99#2");
        metadataUnreachable = true;
        member.acknowledge(0, 99, RELEASE);
        produce(1);
        Member next = new Member(cluster.depose(leader));
        assertThat(store.state(KEY).startOffset()).isZero();

        metadataUnreachable = false;
        var answer = next.send(next.request().maxWaitMs(2_000));
        cluster.await(answer::isDone);
        assertThat(ranges(answer)).containsExactly("100-100#1");
    }

    @Test
    void newRecordsPassWaitingOnesUntilThoseHoldAllLocks() {
        config.put("share.partition.max.record.locks", "100");
        Member member = releasing(60, 5_000);
        produce(40, 1);
        assertThat(member.fetch()).containsExactly("60-99#1");
        member.acknowledge(60, 99, RELEASE);
        assertThat(member.fetch()).isEmpty();
        assertThat(counts().backingOff()).isEqualTo(100);
        assertThat(counts().locksFull()).isTrue();
    }

    @Test
    void recordsOfOneRequestStayOneRangeAndTheEndOfAWaitWritesNothing() {
        Member member = holding(1_000, 500);
        member.acknowledge(0, 499, RELEASE);
        cluster.loop.advance(100);
        member.acknowledge(500, 999, RELEASE);
        assertThat(store.state(KEY).ranges()).hasSize(2);
        int writes = store.writes;
        cluster.loop.advance(600);
        assertThat(member.fetch()).containsExactly("0-999#2");
        assertThat(store.writes).isEqualTo(writes);
    }

    @Test
    void aDueRecordStillWaitsForTheCommitOfItsRelease() {
        Member member = holding(1, 100);
        store.hold();
        var released = member.send(0, 0, RELEASE);
        assertThat(member.fetch()).isEmpty();
        store.resume(Fate.COMMITTED);
        assertThat(member.fetch()).containsExactly("0-0#2");
        assertThat(released).isDone();
    }

    @Test
    void aLoweredSettingShortensRunningWaits() {
        Member member = releasing(1, 600_000);
        config.put(BACKOFF, "1500");
        assertThat(member.fetchDueIn(1_500)).containsExactly("0-0#2");
        member.acknowledge(0, 0, RELEASE);
        config.remove(BACKOFF);
        cluster.loop.advance(1_000);
        assertThat(member.fetch()).containsExactly("0-0#3");
    }

    @Test
    void aWorkerThatReturnsAfterALongPauseFindsTheWaitOver() {
        releasing(1, 150_000).close();
        cluster.loop.advance(400_000);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-0#2");
        member.acknowledge(0, 0, ACCEPT);
        member.close();
        cluster.loop.advance(125_000);
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void retentionEndsAWait() {
        Member member = releasing(2, 600_000);
        cluster.deleteRecords(leader, 2);
        assertThat(member.fetch()).isEmpty();
        assertThat(store.state(KEY).startOffset()).isEqualTo(2);
    }
}
