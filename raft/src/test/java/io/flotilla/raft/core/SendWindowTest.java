package io.flotilla.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.EntryKind;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader with an endless backlog feeds one follower over a modelled line, in virtual time. The bounds are ratchets. */
class SendWindowTest {
    private static final int MIB = 1 << 20;
    private static final int APPEND_BYTES = MIB / 2;
    private static final long MILLIS = 1_000_000;

    private final RaftCore core = LoneCore.leader(new RaftOptions(1, 10, 128, 32 * MIB, 1 << 30, 0, 0));
    private final Queue<Acknowledgement> underWay = new ArrayDeque<>();
    private long now;
    private long lineFreeAt;

    private record Acknowledgement(long index, long dueNanos) {}

    private record Result(double shareOfLine, long maxQueueMs, long maxInFlightBytes) {}

    SendWindowTest() {
        core.propose(EntryKind.RECORDS, 1_000_000, 1);
    }

    @ParameterizedTest
    @CsvSource({"400, 25", "80, 125", "80, 250", "30, 500"})
    void fillsALongLineAndQueuesLessThanARoundTrip(int roundTripMs, int megabytes) {
        run(roundTripMs, megabytes, 12 * roundTripMs);
        Result result = run(roundTripMs, megabytes, 60_000);

        assertThat(result.shareOfLine()).isGreaterThan(0.94);
        assertThat(result.maxQueueMs()).isLessThan(roundTripMs * 3 / 4);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "80, 12", "400, 2", "2, 125"})
    void doesNotGrowOnANarrowOrShortLine(int roundTripMs, int megabytes) {
        Result result = run(roundTripMs, megabytes, 120_000);

        assertThat(result.shareOfLine()).isGreaterThan(0.97);
        assertThat(result.maxInFlightBytes()).isEqualTo(4 * MIB);
    }

    @Test
    void followsALineThatBecomesLongerAndThenNarrower() {
        run(2, 125, 1_000);
        run(80, 125, 11_000);
        assertThat(run(80, 125, 20_000).shareOfLine()).isGreaterThan(0.94);

        run(80, 12, 15_000);
        assertThat(run(80, 12, 5_000).maxInFlightBytes()).isEqualTo(4 * MIB);
    }

    @Test
    void staysWithinItsMemory() {
        assertThat(run(400, 1_000, 20_000).maxInFlightBytes()).isEqualTo(32 * MIB);
    }

    @Test
    void growsSlowlyAfterTheFollowerDroppedEntries() {
        run(400, 25, 10_000);
        long match = LoneCore.peer(core, 2).matchIndex();
        underWay.clear();
        core.step(2, AppendResponse.rejected(1, match + 1, match, 1));
        core.ready();
        core.step(2, AppendResponse.accepted(1, match, match));

        assertThat(run(400, 25, 1_500).maxInFlightBytes()).isLessThanOrEqualTo(6 * MIB);
    }

    private Result run(int roundTripMs, int megabytesPerSecond, int millis) {
        long appendNanos = APPEND_BYTES * 1_000L / megabytesPerSecond;
        long start = now;
        long appends = 0;
        long maxQueueNanos = 0;
        long maxInFlight = 0;
        for (; now - start < millis * MILLIS; appends++) {
            while (core.hasReady()) {
                for (Replicate intent : core.ready().replications()) {
                    maxQueueNanos = Math.max(maxQueueNanos, lineFreeAt - now);
                    lineFreeAt = Math.max(lineFreeAt, now) + appendNanos;
                    underWay.add(new Acknowledgement(intent.nextIndex(), lineFreeAt + roundTripMs * MILLIS));
                    core.sent(intent, intent.nextIndex(), APPEND_BYTES);
                }
            }
            maxInFlight = Math.max(maxInFlight, underWay.size());
            Acknowledgement next = underWay.remove();
            now = next.dueNanos();
            core.time(now);
            core.step(2, AppendResponse.accepted(1, next.index(), next.index()));
        }
        return new Result(
                (double) appends * appendNanos / (now - start), maxQueueNanos / MILLIS, maxInFlight * APPEND_BYTES);
    }
}
