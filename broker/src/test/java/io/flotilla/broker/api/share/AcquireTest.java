package io.flotilla.broker.api.share;

import static io.flotilla.broker.share.Acknowledgement.Type.ACCEPT;
import static io.flotilla.broker.share.Acknowledgement.Type.GAP;
import static io.flotilla.broker.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.broker.sharestate.DeliveryState;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.broker.sharestate.StateRange;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which records a ShareFetch gets. */
final class AcquireTest extends ShareFixture {
    @Test
    void membersGetDifferentRecordsInWholeBatches() {
        produce(3, 3, 3);
        Member first = new Member();
        first.maxRecords = 4;
        var answer = first.send(first.request());
        assertThat(ranges(answer)).containsExactly("0-5#1");
        assertThat(Batches.records(only(answer).records())).hasSize(6);
        assertThat(answer.join().acquisitionLockTimeoutMs()).isEqualTo(30_000);
        assertThat(new Member().fetch()).containsExactly("6-8#1");
        assertThat(new Member().fetch()).isEmpty();
    }

    /** KAFKA-19954. */
    @Test
    void aStartInsideABatchAndTheRecordLimitGiveDisjointRanges() {
        produce(10, 10);
        store.reset(KEY, ShareState.startingAt(3));
        Member limited = new Member();
        limited.recordLimit = true;
        limited.maxRecords = 4;
        assertThat(limited.fetch()).containsExactly("3-6#1");
        limited.acknowledge(4, 4, RELEASE);
        assertThat(limited.fetch()).containsExactly("4-4#2", "7-9#1");
        assertThat(new Member().fetch()).containsExactly("10-19#1");
    }

    @Test
    void finishedRecordsDoNotCountTowardsAFetch() {
        produce(3);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-2#1");
        member.acknowledge(0, 0, RELEASE);
        member.acknowledge(1, 2, ACCEPT);
        produce(2);

        member.maxRecords = 3;
        assertThat(member.fetch()).containsExactly("0-0#2", "3-4#1");
    }

    /** KAFKA-18494. */
    @Test
    void gapsInTheStoredStateAreDeliveredBeforeTheStartPassesThem() {
        produce(10);
        store.reset(
                KEY,
                new ShareState(
                        0,
                        List.of(
                                new StateRange(2, 3, DeliveryState.ACKNOWLEDGED, 1),
                                new StateRange(6, 7, DeliveryState.AVAILABLE, 1))));
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-1#1", "4-5#1", "6-7#2", "8-9#1");
        member.acknowledge(6, 9, ACCEPT);
        member.acknowledge(0, 1, ACCEPT);
        assertThat(store.state(KEY).startOffset()).isEqualTo(4);
    }

    /** KAFKA-19808. */
    @Test
    void atTheLockLimitOnlyOffsetsThatWereSentAreAcquired() {
        config.put("share.partition.max.record.locks", "100");
        produce(60, 60, 60);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-119#1");
        assertThat(member.fetch()).isEmpty();
        member.acknowledge(0, 119, RELEASE);
        var answer = member.send(member.request().maxBytes(1));
        assertThat(ranges(answer)).containsExactly("0-59#2");
        assertThat(Batches.records(only(answer).records())).hasSize(60);
    }

    @Test
    void aHugeBatchTakesAtMostTwiceTheLockLimit() {
        config.put("share.partition.max.record.locks", "100");
        produce(1_000);
        assertThat(new Member().fetch()).containsExactly("0-199#1");
    }

    /** KAFKA-17210. */
    @Test
    void finishedRecordsBehindASlowOneFreeTheirLocksAndWakeAWaitingFetch() {
        config.put("share.partition.max.record.locks", "100");
        produce(100, 50);
        Member slow = new Member();
        assertThat(slow.fetch()).containsExactly("0-99#1");
        Member other = new Member();
        var waiting = other.send(other.request());
        assertThat(waiting).isNotDone();
        slow.acknowledge(1, 99, ACCEPT);
        assertThat(ranges(waiting)).containsExactly("100-149#1");
    }

    /** KAFKA-19903. */
    @Test
    void aRecordThatKeepsFailingIsIsolatedFromItsBatch() {
        produce(8);
        Member member = new Member();
        for (int delivery = 1; delivery <= 3; delivery++) {
            assertThat(member.fetch()).containsExactly("0-7#" + delivery);
            member.acknowledge(0, 7, RELEASE);
        }
        assertThat(member.fetch()).containsExactly("0-3#4");
        member.acknowledge(0, 3, RELEASE);
        assertThat(member.fetch()).containsExactly("0-0#5");
        member.acknowledge(0, 0, RELEASE);
        assertThat(member.fetch()).containsExactly("1-1#5");
        assertThat(metrics.exhausted().value()).isEqualTo(1);
    }

    @Test
    void aWaitingFetchGetsTheNextRecordOrItsMinimumOfBytes() {
        Member member = new Member();
        var waiting = member.send(member.request());
        assertThat(waiting).isNotDone();
        produce(1);
        assertThat(ranges(waiting)).containsExactly("0-0#1");

        waiting = member.send(member.request().minBytes(100));
        produce(1);
        assertThat(waiting).isNotDone();
        produce(1);
        assertThat(ranges(waiting)).containsExactly("1-2#1");

        waiting = member.send(member.request().minBytes(100));
        produce(1);
        cluster.loop.advance(WAIT_MS);
        assertThat(ranges(waiting)).containsExactly("3-3#1");
    }

    @Test
    void aFetchThatWaitsForManyBytesDoesNotRereadThemAtEachCommit() {
        cluster.replica(leader).directory().cache().setLimit(1);
        Member member = new Member();
        var waiting = member.send(member.request().minBytes(10_000));
        long before = cluster.broker(leader).files.bytesRead();
        for (int i = 0; !waiting.isDone(); i++) {
            assertThat(i).isLessThan(10);
            cluster.produce(leader, Batches.of("x".repeat(1_000)));
        }
        assertThat(ranges(waiting)).containsExactly("0-9#1");
        assertThat(cluster.broker(leader).files.bytesRead() - before).isLessThan(25_000);
    }

    @Test
    void aGroupStartsAtTheEndByDefaultAndTheNextLeaderKeepsThatStart() {
        config.clear();
        produce(2);
        assertThat(new Member().fetch()).isEmpty();
        produce(1);
        int next = leader % 3 + 1;
        cluster.transfer(leader, next);
        assertThat(new Member(next).fetch()).containsExactly("2-2#1");
    }

    @Test
    void aGroupCanStartAtRecordsOfSomeAge() {
        config.put("share.auto.offset.reset", "by_duration:PT1S");
        cluster.loop.advance(5_000);
        long now = cluster.loop.millis();
        cluster.produce(leader, Batches.at(now - 4_000, "old"));
        cluster.produce(leader, Batches.at(now, "new"));
        assertThat(new Member().fetch()).containsExactly("1-1#1");
    }

    @Test
    void markersAndAbortedRecordsAreFinishedOnTheBroker() {
        config.put("share.isolation.level", "read_committed");
        TestTransactions transactions = new TestTransactions(cluster);
        transactions.write(7, 0, 0, "aborted");
        transactions.write(8, 0, 0, "committed");
        transactions.end(new TransactionMarker(8, (short) 0, true, 3), 1);
        Member member = new Member();
        assertThat(member.fetch()).as("behind an open transaction").isEmpty();

        var waiting = member.send(member.request());
        transactions.end(new TransactionMarker(7, (short) 0, false, 3), 1);
        assertThat(ranges(waiting)).containsExactly("1-1#1");
        transactions.write(7, 0, 1, "committed by the same producer");
        transactions.end(new TransactionMarker(7, (short) 0, true, 3), 1);
        assertThat(member.fetch()).containsExactly("4-4#1");
        member.acknowledge(1, 1, ACCEPT);
        member.acknowledge(4, 4, ACCEPT);
        assertThat(store.state(KEY)).isEqualTo(ShareState.startingAt(6));
    }

    @Test
    void offsetsThatCompactionEmptiedUseNoLocks() {
        produce(1);
        for (int i = 0; i < 2; i++) {
            ByteBuf empty = Unpooled.buffer();
            EmptyBatch.write(empty, 0, 1_000_000, 0);
            cluster.produce(leader, empty);
            if (i == 0) {
                produce(1);
            }
        }
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-0#1", "1000001-1000001#1");
        member.acknowledge(0, 0, ACCEPT);
        member.acknowledge(1_000_001, 1_000_001, GAP);
        assertThat(store.state(KEY)).isEqualTo(ShareState.startingAt(2_000_002));
    }

    @Test
    void deletedRecordsAreSkippedButTheirHolderMayStillAcknowledge() {
        produce(4);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-3#1");
        member.acknowledge(2, 3, RELEASE);
        produce(4);
        cluster.deleteRecords(leader, 6);
        assertThat(member.fetch()).containsExactly("6-7#1");
        member.acknowledge(0, 1, ACCEPT);
        assertThat(store.state(KEY).startOffset()).isEqualTo(6);
    }

    @Test
    void recordsOnDiskAreSharedOutBetweenMembers() {
        for (int i = 0; i < 40; i++) {
            cluster.produce(leader, Batches.of(i + "x".repeat(i % 2 == 0 ? 10 : 9_000)));
        }
        cluster.stopAll();
        cluster.startAll();
        leader = cluster.awaitLeader();
        List<Member> members = List.of(new Member(), new Member());
        for (int i = 0; i < 40; i += 2) {
            Member member = members.get(i / 2 % 2);
            var answer = member.send(member.request().maxRecords(2));
            cluster.await(answer::isDone);
            assertThat(Batches.records(only(answer).records()))
                    .containsExactly(i + ":" + i + "x".repeat(10), (i + 1) + ":" + (i + 1) + "x".repeat(9_000));
        }
    }
}
