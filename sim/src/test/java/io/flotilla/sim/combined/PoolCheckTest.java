package io.flotilla.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class PoolCheckTest {
    private final Findings findings = new Findings();
    private final PoolCheck check = new PoolCheck(findings);

    @Test
    void aPoolStaysBetweenZeroAndItsMaximum() {
        for (long used : List.of(-1L, 0L, 100L, 101L)) {
            check.check(1, pool(Pool.GROUPS, used));
        }
        assertThat(findings.violations())
                .containsExactly(
                        "pool groups of broker 1 holds -1 of 100 bytes",
                        "pool groups of broker 1 holds 101 of 100 bytes");
    }

    @Test
    void onlyStoredStateOutlastsTheClients() {
        assertThat(PoolCheck.leaks(1, List.of(pool(Pool.GROUPS, 5), pool(Pool.REQUESTS, 0), pool(Pool.RESPONSES, 5))))
                .containsExactly("pool responses of broker 1 keeps 5 bytes");
    }

    private static MemoryPool pool(Pool id, long usedBytes) {
        MemoryPool pool = MemoryPool.standalone(id, 100, () -> 0);
        pool.add(usedBytes);
        return pool;
    }
}
