package io.flotilla.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SearchSlotsTest {
    @Test
    void aStepBeyondTheSlotsDoesNotWait() {
        SearchSlots slots = new SearchSlots();
        assertThat(nest(slots, SearchSlots.SLOTS + 1)).isEqualTo("busy");
        assertThat(nest(slots, SearchSlots.SLOTS)).isEqualTo("ran");
    }

    private static String nest(SearchSlots slots, int steps) {
        return steps == 0 ? "ran" : slots.run(() -> nest(slots, steps - 1), () -> "busy");
    }
}
