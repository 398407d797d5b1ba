package io.flotilla.registry.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ParserTurnsTest {
    @Test
    void aClientWithManyRequestsHoldsOneThreadAndIsTheOnlyOneRefused() {
        Queue<Runnable> pool = new ArrayDeque<>();
        List<String> ran = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        ParserTurns turns = new ParserTurns(pool::add);
        for (int i = 0; i < 600; i++) {
            turns.execute("heavy", () -> ran.add("heavy"), () -> refused.add("heavy"));
        }
        turns.execute("light", () -> ran.add("light"), () -> refused.add("light"));

        assertThat(pool).hasSize(2);
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        assertThat(ran).startsWith("heavy", "light", "heavy").hasSize(601 - refused.size());
        assertThat(refused).containsOnly("heavy");
    }
}
