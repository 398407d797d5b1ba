package io.flotilla.broker.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Compares random states with the sets of offsets that they have finished. */
class ShareStateTest {
    private static final int END = 8;

    private final Random random = new Random(1);

    @Test
    void aStateIncludesAnotherIfItHasFinishedAllItsOffsets() {
        for (int i = 0; i < 5_000; i++) {
            ShareState one = anyState();
            ShareState other = anyState();
            assertThat(one.includes(other))
                    .as("%s and %s", one, other)
                    .isEqualTo(finished(one).containsAll(finished(other)));
            assertThat(finished(one.limitedTo(other))).isSubsetOf(finished(one)).isSubsetOf(finished(other));
        }
    }

    @Test
    void aShorterLogKeepsTheFinishedOffsetsBeforeItsEnd() {
        for (int i = 0; i < 1_000; i++) {
            ShareState state = anyState();
            long end = random.nextInt(END);
            assertThat(finished(ShareState.decode(state.before(end).encode())))
                    .containsExactlyInAnyOrderElementsOf(finished(state).stream()
                            .filter(offset -> offset < end)
                            .toList());
        }
    }

    /** The start offset is unfinished, as in every stored state. */
    private ShareState anyState() {
        long start = random.nextInt(END / 2);
        List<StateRange> ranges = new ArrayList<>();
        long first = start + 1 + random.nextInt(2);
        while (first < END) {
            long last = Math.min(END - 1, first + random.nextInt(3));
            ranges.add(new StateRange(first, last, DeliveryState.of((byte) random.nextInt(5)), random.nextInt(3)));
            first = last + 1 + random.nextInt(2);
        }
        return new ShareState(start, ranges);
    }

    private static Set<Long> finished(ShareState state) {
        return LongStream.concat(
                        LongStream.range(0, state.startOffset()),
                        state.ranges().stream()
                                .filter(range -> range.state().isFinished())
                                .flatMapToLong(
                                        range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())))
                .boxed()
                .collect(Collectors.toSet());
    }
}
