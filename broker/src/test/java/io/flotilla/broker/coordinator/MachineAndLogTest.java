package io.flotilla.broker.coordinator;

import static io.flotilla.wire.frame.ErrorCode.INVALID_PRODUCER_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.TransactionMarker;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine's state is what its log says, and requests see no other, whatever transactions and faults come between. */
class MachineAndLogTest {
    private static final TransactionalWrite PRODUCER = new TransactionalWrite(7, (short) 0, VerificationGuard.NONE);
    private static final TransactionMarker COMMIT = new TransactionMarker(7, (short) 0, true, 1);
    private static final long RETRY_MS = 1_000;

    private final TestLoop loop = new TestLoop();
    private final MachineHost<Journal> host =
            new MachineHost<>("test-0", (term, timers, maxBytes) -> new Journal(), loop);
    private final TestPartition log = new TestPartition(loop, host);

    /** How many steps the machine still needs for records that it has put off. */
    private int stepsLeft;

    private boolean isIncomplete;

    private final class Journal implements StateMachine {
        final List<String> events = new ArrayList<>();

        @Override
        public void replay(Record record) {
            events.add(record.valueText());
        }

        @Override
        public void replayPending(long producerId, Record record) {
            events.add(record.valueText() + " by " + producerId);
        }

        @Override
        public void replayMarker(TransactionMarker marker) {
            events.add("end of " + marker.producerId());
        }

        @Override
        public boolean continueReplay() {
            stepsLeft = Math.max(0, stepsLeft - 1);
            return stepsLeft > 0;
        }

        @Override
        public void checkComplete(long endOffset) {
            if (isIncomplete) {
                throw new IllegalStateException("a part of the log is missing");
            }
        }
    }

    @BeforeEach
    void lead() {
        log.lead();
    }

    @Test
    void aTransactionSharesNoBatchAndLoadsAsItWasApplied() {
        List<CompletableFuture<?>> answers = List.of(
                host.submit(write("a")),
                host.submit("", PRODUCER, write("b")),
                host.submit(write("c")),
                host.submit(COMMIT, 0));
        List<String> events = List.of("a", "b by 7", "c", "end of 7");

        assertThat(read()).isCompletedWithValue(events);
        assertThat(answers).allMatch(CompletableFuture::isDone);
        reload();
        assertThat(read()).isCompletedWithValue(events);
    }

    @Test
    void aProducerThatThePartitionRefusesChangesNothing() {
        log.producerError = INVALID_PRODUCER_EPOCH;
        List<CompletableFuture<?>> answers = List.of(host.submit("", PRODUCER, write("a")), host.submit(COMMIT, 0));

        assertThat(read()).isCompletedWithValue(List.of());
        assertThat(answers).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(log.batchCount()).isZero();
    }

    @Test
    void aMarkerThatWaitedForAMachineThatHasEndedIsNotAppended() {
        loop.execute(host::notLeading);
        CompletableFuture<Void> answer = host.submit(COMMIT, 0);
        loop.run();

        assertThat(answer).isCompletedExceptionally();
        assertThat(log.batchCount()).isZero();
    }

    @Test
    void nothingFollowsUpOnABatchThatTheLogRefused() {
        List<String> followed = new ArrayList<>();
        List<FollowUp> followUps = List.of(
                new FollowUp.AfterCommit(() -> followed.add("after")),
                new FollowUp.WatchCommit(commit -> followed.add("watch")));
        log.refusal = new IllegalStateException("disk full");
        CompletableFuture<String> answer =
                host.submit("", PRODUCER, machine -> write("a").apply(machine).then(followUps));
        loop.run();

        assertThat(answer).isCompletedExceptionally();
        assertThat(followed).isEmpty();
    }

    @Test
    void aConfirmationDoesNotReleaseAnAnswerAboutRecordsThatTheLogRefusedMeanwhile() {
        log.confirmation = new CompletableFuture<>();
        log.refusal = new IllegalStateException("disk full");
        CompletableFuture<String> refused = host.submit(write("a"));
        CompletableFuture<List<String>> seen = host.submitConfirmed("", machine -> Outcome.read(machine.events));
        loop.run();
        log.confirmation.complete(true);

        assertThat(refused).isCompletedExceptionally();
        assertThat(seen).isCompletedExceptionally();
    }

    @Test
    void aCommandFromTheLoopDoesNotOvertakeAWaitingOneOfItsKey() {
        loop.takeTurns();
        List<CompletableFuture<String>> answers = new ArrayList<>();
        answers.add(host.submit(machine -> {
            answers.add(host.submit(write("second")));
            return write("first").apply(machine);
        }));
        loop.run();

        assertThat(read()).isCompletedWithValue(List.of("first", "second"));
        assertThat(answers).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aLoadOutlastsAFailedRead() {
        commit("a");
        log.readFailure = new IllegalStateException("too many open files");
        reload();
        assertThat(read()).isCompletedExceptionally();

        log.readFailure = null;
        loop.advance(RETRY_MS);
        assertThat(read()).isCompletedWithValue(List.of("a"));
    }

    @Test
    void aCommitDuringAReadDoesNotLoadABatchTwice() {
        commit("a");
        commit("b");
        log.holdReads = true;
        reload();
        loop.execute(() -> host.committed(log, log.highWatermark()));
        loop.run();
        log.releaseReads();

        assertThat(read()).isCompletedWithValue(List.of("a", "b"));
    }

    @Test
    void aLoadWaitsForTheRecordsThatTheMachinePutOff() {
        commit("a");
        stepsLeft = 100;
        reload();

        assertThat(read()).isCompletedWithValue(List.of("a"));
        assertThat(stepsLeft).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartialStateIsNeverServedAndAnotherBrokerLeads(boolean tornBatch) {
        commit("a");
        log.missingBytes = tornBatch ? 1 : 0;
        isIncomplete = !tornBatch;
        reload();
        loop.advance(RETRY_MS);

        assertThat(read()).isCompletedExceptionally();
        assertThat(log.givenUp).isPositive();
    }

    private static Function<Journal, Outcome<String>> write(String value) {
        MachineRecord record = new MachineRecord(new byte[] {1}, value.getBytes(StandardCharsets.UTF_8));
        return machine -> new Outcome<>(List.of(record), value);
    }

    private void commit(String value) {
        CompletableFuture<String> answer = host.submit(write(value));
        loop.run();
        assertThat(answer).isCompletedWithValue(value);
    }

    private CompletableFuture<List<String>> read() {
        CompletableFuture<List<String>> answer = host.submit(machine -> Outcome.read(List.copyOf(machine.events)));
        loop.advance(0);
        return answer;
    }

    private void reload() {
        log.resign();
        log.lead();
    }
}
