package io.flotilla.broker.replica.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class UpkeepSlicesTest {
    private final TestLoop loop = new TestLoop();
    private final List<String> events = new ArrayList<>();

    @Test
    void otherTasksRunBetweenTheStepsOfALongVisit() {
        Predicate<String> step = item -> {
            events.add(item);
            return item.equals("long") && Collections.frequency(events, item) < 3;
        };
        loop.execute(() -> events.add("other task"));

        Slices.forEachInSteps(loop, List.of("first", "long", "last"), step, () -> events.add("done"));
        loop.run();

        assertThat(events).containsExactly("first", "long", "other task", "long", "long", "last", "done");
    }
}
