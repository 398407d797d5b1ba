package io.flotilla.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** What counts against {@code schema.registry.max.total.bytes}, and what that limit is. */
class TextLimitTest {
    private static final long MIB = 1 << 20;

    private final MemoryPlan plan = new MemoryPlan(512 * MIB, 512 * MIB, () -> 0);
    private long entryBytes;

    @Test
    void aTextCountsAsItLiesInMemory() {
        assertThat(size("\u00e9" + "x".repeat(100_000))).isBetween(100_000L, 100_100L);
        assertThat(size("\u2019" + "x".repeat(100_000))).isBetween(200_000L, 200_100L);
        assertThat(size("\u2019" + "x".repeat(265_000)))
                .as("a whole region of G1")
                .isGreaterThanOrEqualTo(MIB);
    }

    @Test
    void theDefaultYieldsToOtherPoolsButNeverToNothing() {
        LongSupplier limit =
                RegistryComponent.textLimit(plan, BrokerConfig.of(Map.of("node.id", "1")), () -> entryBytes);
        assertThat(limit.getAsLong()).isEqualTo(RegistryProperties.MAX_TOTAL_BYTES.defaultValue());

        plan.pool(Pool.REPLICAS).add(400 * MIB);
        assertThat(limit.getAsLong()).isEqualTo(16 * MIB);
        entryBytes = 10 * MIB;
        assertThat(limit.getAsLong()).isEqualTo(6 * MIB);
    }

    @Test
    void aLongSubjectCountsUntilItsEntryIsDeleted() {
        StateBuilder builder = new StateBuilder(RegistryState.EMPTY);
        byte[] key =
                ("{\"keytype\":\"MODE\",\"magic\":0,\"subject\":\"" + "\u2019".repeat(1_000) + "\"}").getBytes(UTF_8);
        builder.apply(key, "{\"mode\":\"READONLY\"}".getBytes(UTF_8), 0);
        assertThat(builder.build().textSize() + builder.build().entrySize()).isGreaterThan(2_000);

        builder.apply(key, null, 0);
        assertThat(builder.build().textSize() + builder.build().entrySize()).isZero();
    }

    @Test
    void anOperatorsLimitHolds() {
        LongSupplier limit = RegistryComponent.textLimit(
                plan, BrokerConfig.of(Map.of("node.id", "1", "schema.registry.max.total.bytes", "200000000")), () -> 0);
        plan.pool(Pool.REPLICAS).add(400 * MIB);
        assertThat(limit.getAsLong()).isEqualTo(200_000_000);
    }

    private static long size(String text) {
        return new Content(Content.DEFAULT_TYPE, text, List.of(), null, null).size();
    }
}
