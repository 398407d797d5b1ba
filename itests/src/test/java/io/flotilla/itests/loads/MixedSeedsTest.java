package io.flotilla.itests.loads;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Bench;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays ten seeds of {@code flotilla bench mixed}. {@code -Dflotilla.seed=FIRST} and {@code -Dflotilla.seeds=COUNT} choose others. */
@Tag("full")
final class MixedSeedsTest {
    @BeforeAll
    static void findBothSystems() throws IOException {
        Bench.prepare();
    }

    static LongStream seeds() {
        long first = Long.getLong("flotilla.seed", 1);
        return LongStream.range(first, first + Long.getLong("flotilla.seeds", 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anUnevenLoadBreaksNoHealthyBroker(long seed) {
        Command.Result result = Bench.run("mixed", "--seed", Long.toString(seed));

        assertThat(result.exit()).as(result.output() + result.errors()).isZero();
    }
}
