package io.flotilla.broker.api.share;

import static io.flotilla.broker.replica.TestMetadata.TOPIC;
import static io.flotilla.broker.share.Acknowledgement.Type.ACCEPT;
import static io.flotilla.broker.share.Acknowledgement.Type.REJECT;
import static io.flotilla.broker.share.Acknowledgement.Type.RELEASE;
import static io.flotilla.broker.share.Acknowledgement.Type.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.share.MemoryStateStore.Fate;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.share.deadletter.DeadLetter;
import io.flotilla.broker.sharestate.ShareKey;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareFetchRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How deliveries end, and what survives a failure. */
final class AcknowledgeTest extends ShareFixture {
    private Member holding(int count) {
        produce(count);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-" + (count - 1) + "#1");
        return member;
    }

    @Test
    void deliveredBytesCountOnceInTheTopicsTraffic() {
        produce(5);
        Member member = new Member();
        var answer = member.send(member.request());
        assertThat(ranges(answer)).containsExactly("0-4#1");

        assertThat(cluster.broker(leader)
                        .replicas()
                        .get(KEY.partition())
                        .traffic()
                        .fetchedBytes())
                .isEqualTo(only(answer).records().readableBytes());
    }

    @Test
    void onlyReleasedRecordsComeAgain() {
        Member member = holding(5);
        assertThat(error(member.send(member.epoch++, 0, 4, (byte) 1, (byte) 2, (byte) 2, (byte) 3, (byte) 0)))
                .isEqualTo(ErrorCode.NONE);
        assertThat(member.fetch()).containsExactly("1-2#2");
    }

    @Test
    void anAcknowledgementIsAnsweredOnceCommittedAndLaterOnesShareAWrite() {
        Member member = holding(4);
        Member other = new Member();
        var waiting = other.send(other.request());
        int writes = store.writes;
        store.hold();
        var answers = List.of(member.send(0, 0, RELEASE), member.send(1, 1, ACCEPT), member.send(2, 2, ACCEPT));
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        assertThat(waiting).as("the release is undecided").isNotDone();

        store.resume(Fate.COMMITTED);
        member.client.run();
        assertThat(answers).allMatch(answer -> error(answer) == ErrorCode.NONE);
        assertThat(store.writes).isEqualTo(writes + 2);
        assertThat(ranges(waiting)).containsExactly("0-0#2");
    }

    @Test
    void afterAWriteWithoutAnAnswerTheStoredStateDecides() {
        Member member = holding(2);
        store.hold();
        var committed = member.send(0, 0, ACCEPT);
        store.resume(Fate.COMMITTED_WITHOUT_ANSWER);
        assertThat(member.fetch()).containsExactly("1-1#1");
        assertThat(error(committed)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        store.hold();
        var lost = member.send(1, 1, ACCEPT);
        store.resume(Fate.LOST);
        assertThat(member.fetch()).containsExactly("1-1#1");
        assertThat(error(lost)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void aCoordinatorThatFailsUnexpectedlyCountsAsAway() {
        Member member = holding(1);
        store.hold();
        var answer = member.send(0, 0, ACCEPT);
        store.resume(Fate.BROKEN);

        assertThat(member.fetch()).containsExactly("0-0#1");
        assertThat(error(answer)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void aDeposedLeaderDoesNotSendWhatWasAcceptedAtItsSuccessor() {
        Member stale = holding(1);
        produce(1);
        Member current = new Member(cluster.depose(leader));
        assertThat(current.fetch()).containsExactly("0-1#1");
        current.acknowledge(0, 1, ACCEPT);

        var answer = stale.send(stale.request());
        cluster.await(answer::isDone);
        assertThat(ranges(answer)).isEmpty();
        assertThat(ErrorCode.of(only(answer).errorCode())).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aFormerLeaderNamesItsSuccessorWhichKnowsTheDeliveries() {
        Member member = holding(3);
        member.acknowledge(0, 0, ACCEPT);
        member.acknowledge(1, 1, RELEASE);
        int next = leader % 3 + 1;
        cluster.transfer(leader, next);
        assertThat(error(member.send(2, 2, ACCEPT))).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        var answer = member.send(member.request());
        cluster.await(answer::isDone);
        assertThat(only(answer).currentLeader().leaderId()).isEqualTo(next);
        assertThat(new Member(next).fetch()).containsExactly("1-1#2", "2-2#1");
    }

    @Test
    void aLockExpiresOnTimeUnlessItIsRenewed() {
        Member member = holding(2);
        cluster.loop.advance(20_500);
        int writes = store.writes;
        member.acknowledge(1, 1, RENEW);
        assertThat(store.writes).isEqualTo(writes);

        Member other = new Member();
        var waiting = other.send(other.request().maxWaitMs(60_000));
        cluster.loop.advance(9_000);
        assertThat(waiting).isNotDone();
        cluster.loop.advance(510);
        assertThat(ranges(waiting)).containsExactly("0-0#2");
        assertThat(error(member.send(0, 1, ACCEPT))).isEqualTo(ErrorCode.INVALID_RECORD_STATE);

        cluster.loop.advance(20_500);
        assertThat(other.fetch()).as("the refused request accepted nothing").containsExactly("1-1#2");
    }

    @Test
    void renewalCanBeSwitchedOff() {
        config.put("share.renew.acknowledge.enable", "false");
        assertThat(error(holding(1).send(0, 0, RENEW))).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    }

    @Test
    void malformedAcknowledgementsChangeNothing() {
        Member member = holding(3);
        assertThat(List.of(
                        member.send(member.epoch++, 2, 1, (byte) 1),
                        member.send(member.epoch++, -1, 1, (byte) 1),
                        member.send(member.epoch++, 0, 2),
                        member.send(member.epoch++, 0, 2, (byte) 1, (byte) 1),
                        member.send(member.epoch++, 0, 2, (byte) 5),
                        member.send(member.epoch++, 0, 1, (byte) 1, (byte) 4)))
                .allMatch(answer -> error(answer) == ErrorCode.INVALID_REQUEST);
        assertThat(error(member.send(0, Long.MAX_VALUE, ACCEPT))).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
        member.acknowledge(0, 2, ACCEPT);
    }

    /** KAFKA-20505: whoever continues after an acknowledgement may use the same partition at once. */
    @Test
    void aFetchCarriesAcknowledgementsAndGetsWhatTheyRelease() {
        Member member = holding(2);
        var answer = member.send(
                member.request(new ShareFetchRequest.AcknowledgementBatch(0, 1, List.of((byte) 1, (byte) 2))));
        assertThat(ranges(answer)).containsExactly("1-1#2");
        assertThat(only(answer).acknowledgeErrorCode()).isZero();
    }

    @Test
    void rejectedAndExhaustedRecordsStayUntilTheirDeadLettersAreWritten() {
        config.put("errors.deadletterqueue.topic.name", "dlq.topic");
        config.put("share.delivery.count.limit", "2");
        deadLettersFail = true;
        Member member = holding(2);
        member.acknowledge(0, 0, REJECT);
        member.acknowledge(1, 1, RELEASE);
        assertThat(member.fetch()).containsExactly("1-1#2");
        member.acknowledge(1, 1, RELEASE);
        assertThat(member.fetch()).isEmpty();
        assertThat(store.state(KEY).startOffset()).isZero();

        int next = leader % 3 + 1;
        cluster.transfer(leader, next);
        assertThat(new Member(next).fetch()).isEmpty();
        deadLettersFail = false;
        cluster.await(() -> store.state(KEY).startOffset() == 2);
        assertThat(deadLetters).containsExactlyInAnyOrder(new DeadLetter(0, 1, true), new DeadLetter(1, 2, false));
    }

    @Test
    void aGroupThatKeepsOnlyExhaustedRecordsDiscardsRejectedOnes() {
        config.put("share.dead.letters.keep", "exhausted");
        config.put("share.delivery.count.limit", "2");
        Member member = holding(2);
        member.acknowledge(0, 1, RELEASE);
        IntStream.range(0, 2).forEach(alone -> member.fetch());
        member.acknowledge(0, 0, REJECT);
        member.acknowledge(1, 1, RELEASE);

        cluster.await(() -> store.state(KEY).startOffset() == 2);
        assertThat(deadLetters).containsExactly(new DeadLetter(1, 2, false));
        assertThat(deadLetterTopics).containsExactly("__dlq." + TOPIC + "..group");
    }

    @Test
    void aSuccessorWithAHigherLimitDoesNotDiscardAnExhaustedRecordAsRejected() {
        config.put("share.delivery.count.limit", "2");
        deadLettersFail = true;
        Member member = holding(1);
        member.acknowledge(0, 0, RELEASE);
        assertThat(member.fetch()).containsExactly("0-0#2");
        member.acknowledge(0, 0, RELEASE);
        cluster.await(() -> !blocked().isEmpty());

        int next = leader % 3 + 1;
        cluster.transfer(leader, next);
        config.put("share.delivery.count.limit", "5");
        assertThat(new Member(next).fetch()).containsExactly("0-0#3");
    }

    @Test
    void aLeaderThatReturnsBeforeItsNextTickDeliversNothingThatItsSuccessorFinished() {
        Member member = holding(1);
        member.acknowledge(0, 0, RELEASE);
        int next = leader % 3 + 1;
        cluster.transfer(leader, next);
        Member successor = new Member(next);
        assertThat(successor.fetch()).containsExactly("0-0#2");
        successor.acknowledge(0, 0, ACCEPT);
        cluster.transfer(next, leader);

        assertThat(member.fetch()).isEmpty();
    }

    @Test
    void aRefusedDeadLetterHoldsUpNoOtherAndIsWrittenOnceItsTopicTakesIt() {
        config.put("errors.deadletterqueue.topic.name", "dlq.topic");
        refusedLetters.addAll(List.of(0L, 2L));
        holding(5).acknowledge(0, 4, REJECT);
        cluster.await(() -> deadLetters.size() == 3 && !blocked().isEmpty());
        assertThat(deadLetters).extracting(DeadLetter::offset).containsExactly(1L, 3L, 4L);
        assertThat(blocked().get(KEY)).matches("cannot write the dead letter of offset [02] to dlq.topic: too large");
        assertThat(store.state(KEY).startOffset()).isZero();

        refusedLetters.remove(2L);
        cluster.await(() -> deadLetters.size() == 4);
        refusedLetters.clear();
        cluster.await(() -> store.state(KEY).startOffset() == 5 && blocked().isEmpty());
    }

    @Test
    void aBlockedQueueIsReportedWithoutMembersUntilItsStateIsReset() {
        config.put("errors.deadletterqueue.topic.name", "dlq.topic");
        deadLettersFail = true;
        Member member = holding(1);
        member.acknowledge(0, 0, REJECT);
        member.close();
        assertThat(blocked()).isEmpty();
        cluster.loop.advance(130_000);
        assertThat(blocked()).containsEntry(KEY, "cannot write dead letters to dlq.topic: no leader");
        store.reset(KEY, ShareState.startingAt(1));
        cluster.loop.advance(130_000);
        assertThat(blocked()).isEmpty();
    }

    @Test
    void aNewLeaderWithStaleMetadataDeliversNothingToAPausedGroup() {
        produce(1);
        unseenConfig.put("paused", "true");
        Member member = new Member(leader);
        assertThat(member.fetch()).isEmpty();
        config.remove("paused");
        assertThat(member.fetch()).containsExactly("0-0#1");
    }

    @Test
    void aLeaderWithStaleMetadataSkipsNoDeadLetter() {
        config.put("share.delivery.count.limit", "2");
        unseenConfig.put("errors.deadletterqueue.topic.name", "dlq.topic");
        metadataUnreachable = true;
        Member member = holding(2);
        member.acknowledge(0, 0, REJECT);
        member.acknowledge(1, 1, RELEASE);
        assertThat(member.fetch()).containsExactly("1-1#2");
        member.acknowledge(1, 1, RELEASE);
        cluster.loop.advance(10_000);
        assertThat(store.state(KEY).startOffset()).isZero();
        assertThat(blocked().get(KEY)).endsWith("no metadata leader");

        metadataUnreachable = false;
        cluster.await(() -> store.state(KEY).startOffset() == 2 && blocked().isEmpty());
        assertThat(deadLetters).containsExactlyInAnyOrder(new DeadLetter(0, 1, true), new DeadLetter(1, 2, false));
    }

    @Test
    void aLeaderWithStaleMetadataWritesNoLetterToAFormerTopic() {
        config.put("errors.deadletterqueue.topic.name", "dlq.old");
        Member member = holding(1);
        unseenConfig.put("errors.deadletterqueue.topic.name", "dlq.new");
        member.acknowledge(0, 0, REJECT);
        cluster.await(() -> store.state(KEY).startOffset() == 1);
        assertThat(deadLetterTopics).containsExactly("dlq.new");
    }

    @Test
    void aStaleDeliveryLimitDiscardsNoRecordEvenAcrossAFailover() {
        config.put("share.delivery.count.limit", "2");
        unseenConfig.put("share.delivery.count.limit", "5");
        metadataUnreachable = true;
        Member member = holding(1);
        member.acknowledge(0, 0, RELEASE);
        assertThat(member.fetch()).containsExactly("0-0#2");
        member.acknowledge(0, 0, RELEASE);
        produce(1);
        assertThat(member.fetch()).containsExactly("1-1#1");
        member.acknowledge(1, 1, REJECT);

        int next = leader % 3 + 1;
        cluster.transfer(leader, next);
        Member successor = new Member(next);
        assertThat(successor.fetch()).isEmpty();
        metadataUnreachable = false;
        cluster.loop.advance(2_000);
        assertThat(successor.fetch()).as("the rejected record stays away").containsExactly("0-0#3");
    }

    @Test
    void withoutAMetadataLeaderRejectedRecordsStopNoDeliveriesUpToABound() {
        config.put("share.partition.max.record.locks", "100");
        metadataUnreachable = true;
        Member member = holding(100);
        member.acknowledge(0, 99, REJECT);
        for (int first = 100; first < 10_100; first += 100) {
            produce(100);
            assertThat(member.fetch()).containsExactly(first + "-" + (first + 99) + "#1");
            member.acknowledge(first, first + 99, REJECT);
        }
        produce(1);
        assertThat(member.fetch()).isEmpty();

        metadataUnreachable = false;
        cluster.await(() -> store.state(KEY).startOffset() == 10_100);
        assertThat(member.fetch()).containsExactly("10100-10100#1");
    }

    private Map<ShareKey, String> blocked() {
        return broker(leader).partitions().blocked();
    }

    @Test
    void aWaitingFetchShrinksOnceTheMemoryForResponsesIsUsedUp() {
        Member holder = holding(1);
        produce(1, 1);
        assertThat(holder.fetch()).containsExactly("1-2#1");
        Member member = new Member();
        var waiting = member.send(member.request());
        member.client.setMaxFetchBytes(1);
        holder.acknowledge(0, 2, RELEASE);
        cluster.await(waiting::isDone);
        assertThat(ranges(waiting)).containsExactly("0-0#2");
    }

    @Test
    void recordsCountAgainstTheMemoryForResponsesAsSoonAsAFetchHasThem() {
        Member first = holding(1);
        Member second = new Member();
        assertThat(second.fetch()).isEmpty();
        int[] held = {0};
        FetchMemory memory = new FetchMemory() {
            @Override
            public int getAsInt() {
                return held[0] == 0 ? Integer.MAX_VALUE : 1;
            }

            @Override
            public void hold(int bytes) {
                held[0] += bytes;
            }
        };
        first.client.setFetchMemory(memory);
        second.client.setFetchMemory(memory);
        produce(1, 1, 1, 1);
        first.maxRecords = 2;
        store.hold();
        var unsent = first.send(first.request(new ShareFetchRequest.AcknowledgementBatch(0, 0, List.of((byte) 1))));
        assertThat(second.fetch()).containsExactly("3-3#1");

        assertThat(unsent).isNotDone();
        store.resume(Fate.COMMITTED);
        cluster.await(unsent::isDone);
        assertThat(ranges(unsent)).containsExactly("1-2#1");
    }

    @Test
    void withoutMemoryAFetchAcknowledgesButLocksNothing() {
        Member member = holding(1);
        produce(2);
        member.client.setMemoryExhausted(true);
        var answer = member.send(member.request(new ShareFetchRequest.AcknowledgementBatch(0, 0, List.of((byte) 1))));
        cluster.await(answer::isDone);
        assertThat(ranges(answer)).isEmpty();
        assertThat(answer.join().throttleTimeMs()).isPositive();

        member.close();
        assertThat(new Member().fetch()).containsExactly("1-2#1");
    }

    @Test
    void aFetchOfZeroBytesLocksNothing() {
        Member member = holding(1);
        produce(2);
        assertThat(ranges(member.send(member.request().maxBytes(0)))).isEmpty();
        assertThat(member.fetch()).containsExactly("1-2#1");
    }

    @Test
    void aMemberThatArrivesAfterAResetStartsAtTheNewOffset() {
        Member member = holding(3);
        member.acknowledge(0, 2, ACCEPT);
        member.close();
        store.reset(KEY, ShareState.startingAt(1));
        assertThat(new Member().fetch()).containsExactly("1-2#1");
    }

    @Test
    void anUnusedSharePartitionIsForgottenWithoutLosingAnything() {
        Member member = holding(2);
        member.acknowledge(0, 0, ACCEPT);
        cluster.loop.advance(125_000);
        assertThat(broker(leader).partitions().size()).isZero();
        assertThat(member.fetch()).containsExactly("1-1#2");
    }
}
