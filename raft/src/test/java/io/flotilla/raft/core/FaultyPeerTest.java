package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.append;
import static io.flotilla.raft.core.LoneCore.drain;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.SnapshotResponse;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A peer sends arbitrary indexes. The core keeps its own in order or stops with an {@link InvariantViolation}; no assertion fails. */
class FaultyPeerTest {
    private static final int SEEDS = 200;
    private static final int STEPS = 40;

    @Test
    void aLeaderKeepsItsIndexesInOrderWhateverAFollowerAnswers() {
        play(LoneCore::leader, (core, random) -> {
            long first = index(core, random);
            long second = index(core, random);
            switch (random.nextInt(9)) {
                case 0 -> core.step(2, AppendResponse.accepted(1, first, second));
                case 1 -> core.step(2, AppendResponse.accepted(1, first, first).ofForgetful(second));
                case 2 -> core.step(2, AppendResponse.rejected(1, first, second, random.nextInt(3)));
                case 3 -> core.step(2, SnapshotResponse.installed(1, first));
                case 4 -> core.step(2, SnapshotResponse.receiving(1, first, second));
                case 5 -> core.step(2, SnapshotResponse.failed(1, first));
                case 6 -> core.sendFailed(2);
                case 7 -> core.compacted(core.commitIndex() + 1);
                default -> core.propose(EntryKind.RECORDS, 1 + random.nextInt(3), 1);
            }
            core.tick();
        });
    }

    @Test
    void aFollowerKeepsItsIndexesInOrderWhateverALeaderSends() {
        play(LoneCore::follower, (core, random) -> {
            int term = core.term() + random.nextInt(2);
            long prev = index(core, random);
            int prevTerm = Math.max(0, core.termAt(prev));
            EntryRef entry = EntryRef.records(prev + 1, prev + 1 + random.nextInt(3), term, 1);
            if (random.nextInt(8) == 0) {
                core.step(2, new CommitNotice(term, index(core, random), prevTerm));
            } else {
                core.step(2, append(term, prev, prevTerm, random.nextLong(core.commitIndex() + 2), entry));
            }
        });
    }

    /** An index near the end of the log, and rarely beyond it. */
    private static long index(RaftCore core, SplittableRandom random) {
        return random.nextInt(50) == 0 ? core.lastIndex() + 1 : Math.max(0, core.lastIndex() - random.nextInt(5));
    }

    private static void play(Supplier<RaftCore> start, BiConsumer<RaftCore, SplittableRandom> step) {
        int steps = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RaftCore core = start.get();
            try {
                for (int i = 0; i < STEPS; i++, steps++) {
                    step.accept(core, random);
                    if (random.nextBoolean()) {
                        drain(core);
                    }
                }
            } catch (InvariantViolation expected) {
                // The host stops this replica.
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(steps).as("steps that the core survived").isGreaterThan(SEEDS * 2);
    }
}
