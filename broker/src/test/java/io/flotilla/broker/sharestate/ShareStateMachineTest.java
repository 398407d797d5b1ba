package io.flotilla.broker.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ReadShareStateResponse;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.ShareOffsetsResponse;
import io.flotilla.wire.message.WriteShareStateRequest;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The share coordinator's fencing and deletions, on a log in memory. */
class ShareStateMachineTest {
    private static final String GROUP = "g";
    private static final UUID TOPIC = new UUID(1, 1);
    private static final UUID OTHER_TOPIC = new UUID(2, 2);
    private static final ShareState PROGRESS = new ShareState(
            10,
            List.of(
                    new StateRange(10, 11, DeliveryState.AVAILABLE, 2),
                    new StateRange(12, 12, DeliveryState.ARCHIVING, 5),
                    new StateRange(20, 29, DeliveryState.ACKNOWLEDGED, 1),
                    new StateRange(30, 30, DeliveryState.ARCHIVED, 1)));

    private final TestLoop loop = new TestLoop();
    private final StateMemory heap = TestMemory.create(loop);
    private final Set<UUID> deletedTopics = new HashSet<>();
    private MachineHost<ShareStateMachine> host;
    private TestPartition log;
    private int partitionCount = 2;

    @BeforeEach
    void lead() {
        host = newHost();
        log = new TestPartition(loop, host);
        log.lead();
    }

    @Test
    void aWriteIsAnsweredOnlyOnceItIsCommitted() {
        Snapshot next = read(1).next(PROGRESS);
        log.holdCommits = true;
        CompletableFuture<ErrorCode> first = startWrite(next);
        CompletableFuture<ErrorCode> repeated = startWrite(next);
        assertThat(List.of(first, repeated)).noneMatch(CompletableFuture::isDone);

        log.commit();
        assertThat(first).isCompletedWithValue(ErrorCode.NONE);
        assertThat(repeated).isCompletedWithValue(ErrorCode.NONE);
    }

    @Test
    void theNextLeaderReadsTheStateWithItsGaps() {
        write(read(1).next(PROGRESS));
        failOver();
        assertThat(read(2).state()).isEqualTo(PROGRESS);
    }

    @Test
    void aReadFencesEarlierTermsEvenAfterAFailover() {
        Snapshot old = read(1);
        read(2);
        failOver();
        assertThat(write(old.next(PROGRESS))).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(tryRead(TOPIC, 1, true).errorCode()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH.code());
    }

    @Test
    void aReadFencesTheEarlierWriterOfTheSameTerm() {
        Snapshot old = read(1);
        read(1);
        assertThat(write(old.next(PROGRESS))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    }

    @Test
    void aLateCopyOfAWriteDoesNotUndoTheNextWrite() {
        Snapshot first = read(1).next(ShareState.startingAt(5));
        write(first);
        write(first.next(PROGRESS));
        write(first);
        assertThat(read(1).state()).isEqualTo(PROGRESS);
    }

    @Test
    void aResetFencesTheWriterAndForgetsFinishedRecords() {
        Snapshot written = read(1).next(PROGRESS);
        write(written);
        assertThat(positions()).containsExactly(new ShareOffsetsResponse.Position(TOPIC, 0, 10, 1, 11, null));

        change(offsets().resets(List.of(new ShareOffsetsRequest.Reset(TOPIC, 0, 3))));
        assertThat(write(written.next(PROGRESS))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(positions()).containsExactly(new ShareOffsetsResponse.Position(TOPIC, 0, 3, 1, 0, null));
    }

    @Test
    void aWriterFromBeforeAResetStaysFencedWhenItsLeaderReadsAgain() {
        Snapshot old = read(1);
        change(offsets().resets(List.of(new ShareOffsetsRequest.Reset(TOPIC, 0, 3))));
        read(1);
        assertThat(write(old.next(PROGRESS))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    }

    @Test
    void aResetOrDeletionLeavesTheGroupsOtherTopicsAlone() {
        write(read(1).next(PROGRESS));
        change(offsets().resets(List.of(new ShareOffsetsRequest.Reset(OTHER_TOPIC, 0, 3))));
        assertThat(starts()).containsExactly(10L, 3L);
        change(offsets().deletedTopics(List.of(OTHER_TOPIC)));
        assertThat(starts()).containsExactly(10L);
    }

    @Test
    void aPartitionThatIsAddedToATopicOfTheGroupStartsAtZero() {
        write(read(1).next(PROGRESS));
        partitionCount = 3;
        failOver();

        assertThat(firstState(TOPIC, 1)).isEqualTo(ShareState.UNSTARTED);
        assertThat(firstState(TOPIC, 2)).isEqualTo(ShareState.startingAt(0));
        assertThat(firstState(OTHER_TOPIC, 2)).isEqualTo(ShareState.UNSTARTED);
    }

    @Test
    void aWriterOfADeletedGroupReachesNeitherItNorItsSuccessor() {
        Snapshot old = read(1);
        change(offsets().deleteAll(true));
        assertThat(write(old.next(PROGRESS))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(tryRead(TOPIC, 1, false).errorCode()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());

        loop.advance(1);
        assertThat(read(1).state()).isEqualTo(ShareState.UNSTARTED);
        assertThat(write(old.next(PROGRESS))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    }

    @Test
    void theStateOfATopicDeletedDuringAFailoverGoesToo() {
        read(1);
        tryRead(OTHER_TOPIC, 1, true);
        deletedTopics.add(TOPIC);
        failOver();
        assertThat(tryRead(TOPIC, 1, true).errorCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(positions())
                .extracting(ShareOffsetsResponse.Position::topicId)
                .containsExactly(OTHER_TOPIC);
    }

    @Test
    void aRandomlyCompactedLogGivesTheSameState() {
        Random random = new Random(1);
        for (int step = 0; step < 200; step++) {
            switch (random.nextInt(5)) {
                case 0 -> change(offsets().deletedTopics(List.of(random.nextBoolean() ? TOPIC : OTHER_TOPIC)));
                case 1 ->
                    change(offsets()
                            .resets(List.of(new ShareOffsetsRequest.Reset(OTHER_TOPIC, random.nextInt(3), step))));
                default -> write(read(step).next(random.nextBoolean() ? PROGRESS : ShareState.startingAt(step)));
            }
            Set<ByteBuf> laterKeys = new HashSet<>();
            Deque<Record> compacted = new ArrayDeque<>();
            List<Record> records = new ArrayList<>(log.records());
            Collections.reverse(records);
            for (Record record : records) {
                if (laterKeys.add(record.key().copy()) || random.nextBoolean()) {
                    compacted.addFirst(record);
                }
            }
            ShareStateMachine replayed =
                    new ShareStateMachine(loop, null, heap, Recoveries.NONE, deletedTopics::contains, topic -> 0);
            compacted.forEach(replayed::replay);
            assertThat(replayed.offsets(offsets().build()).response().positions())
                    .containsExactlyInAnyOrderElementsOf(positions());
        }
    }

    @Test
    void newStateNeedsHeapAndDeletedStateFreesIt() {
        Snapshot first = read(1);
        long others = TestMemory.exhaust(heap);
        assertThat(submit(machine -> machine.read(new ReadShareStateRequest(GROUP, TOPIC, 1, 1, true, -1))))
                .isCompletedExceptionally();
        ShareOffsetsRequest reset = offsets()
                .resets(List.of(new ShareOffsetsRequest.Reset(TOPIC, 1, 0)))
                .build();
        assertThat(submit(machine -> machine.offsets(reset))).isCompletedExceptionally();
        assertThat(write(first.next(PROGRESS))).isEqualTo(ErrorCode.NONE);

        failOver();
        assertThat(heap.usedBytes()).isGreaterThan(others);
        change(offsets().deleteAll(true));
        assertThat(heap.usedBytes()).isEqualTo(others);
    }

    private MachineHost<ShareStateMachine> newHost() {
        return new MachineHost<>(
                "state",
                (term, timers, maxBatchBytes) -> new ShareStateMachine(
                        loop, timers, heap, Recoveries.NONE, deletedTopics::contains, topic -> partitionCount),
                loop);
    }

    private void failOver() {
        log.resign();
        host = newHost();
        log = log.inherit(host);
        log.lead();
    }

    private <R> CompletableFuture<R> submit(Function<ShareStateMachine, Outcome<R>> command) {
        CompletableFuture<R> result = host.submit(command);
        loop.run();
        return result;
    }

    private ReadShareStateResponse tryRead(UUID topic, int term, boolean create) {
        return submit(machine -> machine.read(new ReadShareStateRequest(GROUP, topic, 0, term, create, -1)))
                .getNow(null);
    }

    private ShareState firstState(UUID topic, int partition) {
        var response = submit(machine -> machine.read(new ReadShareStateRequest(GROUP, topic, partition, 1, true, -1)));
        return Snapshot.decode(response.getNow(null).state()).state();
    }

    @Test
    void aDelayedCopyNeverFollowsAMirrorsLastRound() {
        copy(1, TOPIC, 30, false);
        copy(3, TOPIC, 30, true);
        failOver();
        copy(2, TOPIC, 10, false);
        assertThat(positions())
                .extracting(ShareOffsetsResponse.Position::startOffset)
                .containsExactly(30L);
    }

    @Test
    void aDeliveryEndsTheCopiesOfItsTopicOnly() {
        copy(1, TOPIC, 30, false);
        assertThat(read(1).state().startOffset()).isEqualTo(30);
        copy(2, TOPIC, 40, false);
        copy(2, OTHER_TOPIC, 50, false);
        assertThat(positions())
                .extracting(ShareOffsetsResponse.Position::startOffset)
                .containsExactly(30L, 50L);
    }

    @Test
    void noDelayedCopyUndoesTheChoiceOfTheNewestStateAndNoChoiceUndoesADelivery() {
        var lagging = new ShareOffsetsRequest.Copy(
                TOPIC, 0, 10, false, false, null, ShareState.startingAt(30).encode());
        var other = new ShareOffsetsRequest.Copy(OTHER_TOPIC, 0, 10, false, false, null, lagging.newest());
        change(offsets().copyRound(1).copies(List.of(lagging, other)));
        failOver();
        assertThat(read(1).state().startOffset()).isEqualTo(10);

        assertThat(submit(machine -> machine.chooseNewest(GROUP, 3, Set.of(TOPIC, OTHER_TOPIC))))
                .isCompletedWithValue(1);
        copy(2, OTHER_TOPIC, 20, false);
        assertThat(positions())
                .extracting(ShareOffsetsResponse.Position::startOffset)
                .containsExactly(10L, 30L);
    }

    @Test
    void aCopyFollowsASeekAtTheSourceButAGuessReplacesNoCopy() {
        copy(1, TOPIC, 30, false);
        copy(2, TOPIC, 10, false);
        assertThat(starts()).containsExactly(10L);
        change(offsets()
                .copyRound(3)
                .copies(List.of(new ShareOffsetsRequest.Copy(TOPIC, 0, 50, true, false, null, null))));
        assertThat(starts()).containsExactly(10L);
    }

    /** The other topic's jobs may have been finished without their output being copied. */
    @Test
    void aFailoverChoosesTheNewestStateOnlyInItsTopics() {
        byte[] newest = ShareState.startingAt(30).encode();
        change(offsets()
                .copyRound(1)
                .copies(List.of(
                        new ShareOffsetsRequest.Copy(TOPIC, 0, 10, false, false, null, newest),
                        new ShareOffsetsRequest.Copy(OTHER_TOPIC, 0, 10, false, false, null, newest))));
        assertThat(submit(machine -> machine.chooseNewest(GROUP, 2, Set.of(TOPIC))))
                .isCompleted();
        assertThat(starts()).containsExactly(30L, 10L);
    }

    @Test
    void theSafeStateFollowsWhileTheNewestStays() {
        copyLagging(1, 10, 30);
        copyLagging(2, 20, 30);
        assertThat(starts()).containsExactly(20L);
    }

    /** The state from before the seek would skip the jobs that it has revived. */
    @Test
    void theNewestStateFollowsASeekWhileTheSafeOneStays() {
        copyLagging(1, 10, 30);
        copyLagging(2, 10, 20);
        assertThat(submit(machine -> machine.chooseNewest(GROUP, 3, Set.of(TOPIC))))
                .isCompleted();
        assertThat(starts()).containsExactly(20L);
    }

    @Test
    void aDelayedChoiceOfTheNewestStateLeavesALaterRoundSafe() {
        copyLagging(3, 10, 30);
        assertThat(submit(machine -> machine.chooseNewest(GROUP, 2, Set.of(TOPIC))))
                .isCompleted();
        assertThat(starts()).containsExactly(10L);
    }

    private void copyLagging(long round, long safe, long newest) {
        var copy = new ShareOffsetsRequest.Copy(
                TOPIC,
                0,
                safe,
                false,
                false,
                null,
                ShareState.startingAt(newest).encode());
        change(offsets().copyRound(round).copies(List.of(copy)));
    }

    private List<Long> starts() {
        return positions().stream()
                .map(ShareOffsetsResponse.Position::startOffset)
                .toList();
    }

    private void copy(long round, UUID topic, long start, boolean last) {
        change(offsets()
                .copyRound(round)
                .copies(List.of(new ShareOffsetsRequest.Copy(topic, 0, start, false, last, null, null))));
    }

    private Snapshot read(int term) {
        return Snapshot.decode(tryRead(TOPIC, term, true).state());
    }

    private CompletableFuture<ErrorCode> startWrite(Snapshot snapshot) {
        return submit(machine -> machine.write(new WriteShareStateRequest(GROUP, TOPIC, 0, snapshot.encode(0))))
                .thenApply(response -> ErrorCode.of(response.errorCode()));
    }

    private ErrorCode write(Snapshot snapshot) {
        return startWrite(snapshot).getNow(null);
    }

    private static ShareOffsetsRequest.Builder offsets() {
        return ShareOffsetsRequest.builder().groupId(GROUP);
    }

    private void change(ShareOffsetsRequest.Builder request) {
        assertThat(submit(machine -> machine.offsets(request.build()))).isCompleted();
    }

    private List<ShareOffsetsResponse.Position> positions() {
        return submit(machine -> machine.offsets(offsets().build()))
                .getNow(null)
                .positions();
    }
}
