package io.flotilla.broker.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.MemoryProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.memory.Pool.Area;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
    private static final long MIB = 1 << 20;

    private long nowNanos;
    private final MemoryPlan plan = new MemoryPlan(512 * MIB, 512 * MIB, () -> nowNanos);
    private final MemoryPool requests = plan.pool(Pool.REQUESTS);

    @ParameterizedTest
    @CsvSource({"512,512", "1024,1024", "2048,2048", "2048,128"})
    void poolsThatFillInAnyOrderGetTheirGuaranteeAndLeaveTheHeadroom(long heapMib, long directMib) {
        MemoryPlan sized = new MemoryPlan(heapMib * MIB, directMib * MIB, () -> 0);
        List<MemoryPool> pools = new ArrayList<>(sized.pools());
        for (int seed = 0; seed < 100; seed++) {
            Collections.shuffle(pools, new Random(seed));
            for (MemoryPool pool : pools) {
                assertThat(FullPools.exhaust(pool)).isBetween(pool.guaranteedBytes(), pool.maxBytes());
            }
            assertThat(sized.usedBytes(Area.HEAP)).isEqualTo(heapMib * MIB * 13 / 16);
            assertThat(sized.usedBytes(Area.DIRECT)).isEqualTo(directMib * MIB * 7 / 8);
            pools.forEach(pool -> pool.add(-pool.usedBytes()));
        }
        assertThat(pools).allMatch(pool -> pool.limitBytes() == pool.maxBytes());
    }

    @Test
    void waitersTakeTurnsAndOneThatLeavesTakesNothing() {
        Lease all = requests.lease(requests.limitBytes());
        var leaving = requests.acquire(MIB);
        var large = requests.acquire(1024 * MIB);
        var small = requests.acquire(1);
        leaving.cancel(false);
        nowNanos = 5;

        all.close();
        assertThat(large).isDone();
        assertThat(small).isNotDone();
        large.join().close();
        assertThat(requests.usedBytes()).isOne();
        assertThat(requests.waitedNanos()).isEqualTo(10);
    }

    @Test
    void aClosedLeaseHoldsNothing() {
        Lease lease = requests.lease(10);
        lease.close();
        lease.close();
        assertThat(lease.resize(20)).isFalse();
        assertThat(requests.usedBytes()).isZero();
    }

    @Test
    void aSettingReplacesThePlanUntilItIsDeleted() {
        FullPools.exhaust(requests);
        var waiting = requests.acquire(1);
        configure(Map.of("queued.max.request.bytes", "400000000", "memory.fetch.sessions.max.bytes", "2000000"));
        assertThat(waiting).isDone();
        assertThat(plan.pool(Pool.FETCH_SESSIONS).limitBytes()).isEqualTo(2_000_000);

        for (var unset : List.of(Map.of("queued.max.request.bytes", "-1"), Map.<String, String>of())) {
            configure(unset);
            assertThat(requests.limitBytes()).isEqualTo(128 * MIB);
        }
    }

    @Test
    void aPoolCountsAsRefusingForAMinute() {
        assertThat(requests.isRefusing()).isFalse();
        requests.refuse();
        assertThat(requests.isRefusing()).isTrue();
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(requests.isRefusing()).isFalse();
    }

    private void configure(Map<String, String> cluster) {
        MemoryProperties.apply(new ConfigLayers(new TreeMap<>(), new TreeMap<>(cluster), new TreeMap<>()), plan);
    }
}
