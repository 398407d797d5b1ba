package io.flotilla.console.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DiffTest {
    private static List<String> without(Diff diff, Diff.Change change) {
        return diff.lines().stream()
                .filter(line -> line.change() != change)
                .map(Diff.Line::text)
                .toList();
    }

    @Test
    void marksOnlyWhatChanged() {
        Diff diff = Diff.of(List.of("a", "b", "c", "d"), List.of("a", "c", "x", "d"));

        assertThat(diff.lines())
                .map(line -> line.change() + " " + line.text())
                .containsExactly("SAME a", "REMOVED b", "SAME c", "ADDED x", "SAME d");
    }

    @Test
    void holdsBothTextsAtAnySize() {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            List<String> older = random.ints(i == 0 ? 3_000 : random.nextInt(12), 0, 4)
                    .mapToObj(Integer::toString)
                    .toList();
            List<String> newer = random.ints(i == 0 ? 3_000 : random.nextInt(12), 0, 4)
                    .mapToObj(Integer::toString)
                    .toList();

            assertThat(without(Diff.of(older, newer), Diff.Change.ADDED)).isEqualTo(older);
            assertThat(without(Diff.of(older, newer), Diff.Change.REMOVED)).isEqualTo(newer);
        }
    }
}
