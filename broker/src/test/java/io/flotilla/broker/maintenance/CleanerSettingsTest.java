package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import org.junit.jupiter.api.Test;

class CleanerSettingsTest {
    /** A broker exits when its heap is full, and would exit again after each start. */
    @Test
    void threadsShareTheSmallerOfTheSettingAndThePool() {
        MemoryPool pool = MemoryPool.standalone(Pool.CLEANER, 8_000, () -> 0);
        assertThat(new Cleaner.Settings(2, 1, 1, 2_000, pool).keyMapBytesEach()).isEqualTo(1_000);
        assertThat(new Cleaner.Settings(2, 1, 1, 1L << 50, pool).keyMapBytesEach())
                .isEqualTo(4_000);
    }
}
