package io.flotilla.broker.txn;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitHoldTest extends CoordinatorFixture {
    private static final long MAX_HOLD_MS = 500;
    private static final long CUT = 7;
    private static final OptionalInt HOLDS = OptionalInt.of(0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitIsNeitherDecidedNorAnsweredUntilTheRelease(boolean v2) {
        ProducerEpoch producer = begin(v2);
        assertThat(hold(CUT)).isCompletedWithValue(HOLDS);

        CompletableFuture<TxnResult> commit = submit(machine -> machine.end(ID, producer, true, v2));
        assertThat(commit).isNotDone();
        assertThat(sent).isEmpty();

        assertThat(release(CUT)).isEqualTo(HOLDS);
        assertThat(commit.join().error()).isEqualTo(NONE);
        assertThat(lastSent().marker().commit()).isTrue();
    }

    @Test
    void anAbortNeitherWaitsNorIsAwaited() {
        holdMarkers = true;
        ProducerEpoch producer = begin(true);
        assertThat(hold(CUT)).isCompletedWithValue(HOLDS);
        assertThat(end(producer, false, true).error()).isEqualTo(NONE);
        assertThat(release(CUT)).isEqualTo(HOLDS);

        assertThat(hold(CUT + 1)).isCompletedWithValue(HOLDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHoldWaitsForTheMarkersOfAnEarlierCommit(boolean inherited) {
        holdMarkers = true;
        end(begin(false), true, false);
        if (inherited) {
            failOver();
        }

        CompletableFuture<OptionalInt> held = hold(CUT);
        assertThat(held).isNotDone();

        writeMarkers();
        assertThat(held).isCompletedWithValue(HOLDS);
    }

    @Test
    void aHoldWithoutAReleaseEndsByItselfAndVoidsTheCut() {
        ProducerEpoch producer = begin(true);
        assertThat(hold(CUT)).isCompletedWithValue(HOLDS);
        CompletableFuture<TxnResult> commit = submit(machine -> machine.end(ID, producer, true, true));

        loop.advance(MAX_HOLD_MS);

        assertThat(commit).isCompleted();
        assertThat(release(CUT)).isEmpty();
    }

    @Test
    void aMarkerThatNeverArrivesVoidsTheCut() {
        holdMarkers = true;
        end(begin(true), true, true);
        CompletableFuture<OptionalInt> held = hold(CUT);

        loop.advance(MAX_HOLD_MS);

        assertThat(held).isCompletedWithValue(OptionalInt.empty());
    }

    @Test
    void aNewCoordinatorConfirmsNoHoldOfItsPredecessor() {
        assertThat(hold(CUT)).isCompletedWithValue(HOLDS);
        failOver();
        assertThat(release(CUT)).isEmpty();
    }

    @Test
    void anotherCutNeitherTakesNorEndsTheHold() {
        assertThat(hold(CUT)).isCompletedWithValue(HOLDS);

        assertThat(hold(CUT + 1)).isCompletedWithValue(OptionalInt.empty());
        assertThat(release(CUT + 1)).isEmpty();

        assertThat(release(CUT)).isEqualTo(HOLDS);
    }

    private CompletableFuture<OptionalInt> hold(long cut) {
        return submit(machine -> machine.hold().begin(cut, MAX_HOLD_MS));
    }

    private OptionalInt release(long cut) {
        return ask(machine -> machine.hold().end(cut));
    }
}
