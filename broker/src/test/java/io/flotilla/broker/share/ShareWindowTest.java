package io.flotilla.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.sharestate.ShareState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ShareWindowTest {
    private static final int OFFSETS = 40;
    private static final List<Status> STATUSES =
            List.of(Status.NEW, Status.FINISHED, Status.NEW.acquired("a", 1, 1), Status.NEW.acquired("b", 1, 1));

    @Test
    void rangesAgreeWithAStatusForEachOffset() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Window window = new Window(ShareState.startingAt(0), 5);
            Status[] model = new Status[OFFSETS];
            Arrays.fill(model, Status.NEW);
            for (int step = 0; step < 50; step++) {
                int first = random.nextInt(OFFSETS);
                int last = Math.min(OFFSETS - 1, first + random.nextInt(8));
                Status next = STATUSES.get(random.nextInt(STATUSES.size()));
                window.update(first, last, span -> span.status().equals(Status.FINISHED) ? Status.FINISHED : next);
                for (int offset = first; offset <= last; offset++) {
                    model[offset] = model[offset].equals(Status.FINISHED) ? Status.FINISHED : next;
                }
                assertThat(expand(window)).as("seed %d", seed).containsExactly(model);
            }
        }
    }

    private static List<Status> expand(Window window) {
        List<Status> statuses = new ArrayList<>();
        fill(statuses, window.start(), Status.FINISHED);
        Status before = Status.FINISHED;
        for (Span span : window.spans()) {
            assertThat(span.first()).isEqualTo(statuses.size());
            assertThat(span.status()).isNotEqualTo(before);
            fill(statuses, span.last() + 1, span.status());
            before = span.status();
        }
        assertThat(window.end()).isEqualTo(statuses.size());
        fill(statuses, OFFSETS, Status.NEW);
        return statuses;
    }

    private static void fill(List<Status> statuses, long end, Status status) {
        while (statuses.size() < end) {
            statuses.add(status);
        }
    }
}
