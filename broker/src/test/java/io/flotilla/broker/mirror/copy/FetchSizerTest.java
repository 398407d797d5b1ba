package io.flotilla.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FetchSizerTest {
    private static final int MIB = 1 << 20;

    @Test
    void fetchesShrinkAsThePoolFillsButNeverStop() {
        MemoryPool memory = MemoryPool.standalone(Pool.MIRRORS, 8 * MIB, () -> 0);
        FetchSizer sizer = new FetchSizer(
                MirrorLinkProperties.settings("old", Map.of()), new LinkTraffic(new SystemClock()), memory);
        sizer.received(MIB, 1);

        for (int expectedMib : List.of(4, 2, 1, 1, 1)) {
            int bytes = sizer.limits(List.of(), 0, memory.isFull()).maxBytes();
            assertThat(bytes).isEqualTo(expectedMib * MIB);
            memory.add(bytes);
        }
    }
}
