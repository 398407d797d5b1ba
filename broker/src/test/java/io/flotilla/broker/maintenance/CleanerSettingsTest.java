package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.log.model.HashSecret;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class CleanerSettingsTest {
    /** A broker exits when its heap is full, and would exit again after each start. */
    @Test
    void threadsShareTheSmallerOfTheSettingAndThePool() {
        assertThat(keyMapBytesOfAllWorkers(2_000)).isEqualTo(2_000);
        assertThat(keyMapBytesOfAllWorkers(1L << 50)).isEqualTo(8_000);
    }

    private static long keyMapBytesOfAllWorkers(long setting) {
        MemoryPool pool = MemoryPool.standalone(Pool.CLEANER, 8_000, () -> 0);
        Cleaner.Settings settings =
                new Cleaner.Settings(2, 1, OptionalDouble.empty(), setting, pool, new HashSecret(1, 2));
        return 2 * settings.keyMapBytesOf(Cleaner.Worker.REGULAR) + settings.keyMapBytesOf(Cleaner.Worker.SPARE);
    }
}
