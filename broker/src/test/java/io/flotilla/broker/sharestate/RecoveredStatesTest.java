package io.flotilla.broker.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.internaltopic.RecoveredLog;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.WriteShareStateRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoveredStatesTest {
    private static final String GROUP = "g";
    private static final ShareState PROGRESS =
            new ShareState(10, List.of(new StateRange(20, 29, DeliveryState.ACKNOWLEDGED, 1)));

    private final TestLoop loop = new TestLoop();
    private final RecoveredLog log = new RecoveredLog();
    private final MachineHost<ShareStateMachine> host = new MachineHost<>(
            "state",
            (term, timers, maxBatchBytes) -> new ShareStateMachine(
                    loop, timers, TestMemory.create(loop), log.recoveries(-1), topic -> false, topic -> 1),
            loop);

    private Snapshot written;

    @BeforeEach
    void work() {
        new TestPartition(loop, host).lead();
        written = tryRead().join().next(PROGRESS);
        assertThat(write(written)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void theRecoveredLeaderWaitsForAStateWithoutTheLostOffsets() {
        log.recover(25, loop.millis());
        assertThat(tryRead()).isCompletedExceptionally();
        assertThat(write(written.next(ShareState.startingAt(30)))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(tryRead().join().state())
                .isEqualTo(new ShareState(10, List.of(new StateRange(20, 24, DeliveryState.ACKNOWLEDGED, 1))));
    }

    @Test
    void anElectedLeaderGetsTheWholeStateAtOnce() {
        log.elect(2, 30);
        assertThat(tryRead().join().state()).isEqualTo(PROGRESS);
    }

    @Test
    void aSeekAfterTheRecoveryStays() {
        log.recover(5, loop.millis());
        var seek = ShareOffsetsRequest.builder()
                .groupId(GROUP)
                .resets(List.of(new ShareOffsetsRequest.Reset(log.id.topicId(), 0, 40)));
        assertThat(submit(machine -> machine.offsets(seek.build()))).isCompleted();
        assertThat(tryRead().join().state()).isEqualTo(ShareState.startingAt(40));
    }

    private CompletableFuture<Snapshot> tryRead() {
        var request = new ReadShareStateRequest(GROUP, log.id.topicId(), 0, log.term(), true, -1);
        return submit(machine -> machine.read(request)).thenApply(response -> Snapshot.decode(response.state()));
    }

    private ErrorCode write(Snapshot snapshot) {
        var request = new WriteShareStateRequest(GROUP, log.id.topicId(), 0, snapshot.encode(loop.millis()));
        return ErrorCode.of(submit(machine -> machine.write(request)).join().errorCode());
    }

    private <R> CompletableFuture<R> submit(Function<ShareStateMachine, Outcome<R>> command) {
        CompletableFuture<R> result = host.submit(command);
        loop.advance(1);
        assertThat(result).isDone();
        return result;
    }
}
