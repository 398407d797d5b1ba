package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.check.Violation;
import io.flotilla.sim.objectstore.TierScenario;
import io.flotilla.sim.txn.TransactionScenario;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Variant;
import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulator catches brokers with one thing wrong, those that show soon in the full suite. {@code -Dflotilla.sim.variants=all},
 * or names with commas between them, looks for others, in as many seeds as it takes up to {@link #MOST_SEEDS}.
 */
@Tag("full")
public class WrongVariantsTest {
    private static final int MOST_SEEDS = 2_000;
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final String ASKED_FOR = System.getProperty("flotilla.sim.variants", "");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    static Stream<WrongVariant> variants() {
        Set<String> names = Set.of(ASKED_FOR.split(","));
        return Arrays.stream(WrongVariant.values())
                .filter(variant -> names.contains("all")
                        || names.contains(variant.name())
                        || ASKED_FOR.isEmpty() && variant.showsSoon());
    }

    @ParameterizedTest
    @EnumSource
    void isCaughtInItsScenario(TransactionScenario scenario) {
        assertThat(scenario.run(scenario.wrong.variant, TransactionalProducer.Protocol.V1))
                .extracting(Violation::kind)
                .contains(scenario.finding);
    }

    @ParameterizedTest
    @EnumSource
    void isCaughtInItsTierScenario(TierScenario scenario) {
        assertThatThrownBy(() -> scenario.run(scenario.wrong.variant))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining(scenario.finding);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void isCaught(WrongVariant wrong) throws IOException {
        long stored = VariantSeeds.of(wrong);
        SimResult caught = LongStream.concat(LongStream.of(stored), LongStream.range(FIRST, FIRST + MOST_SEEDS))
                .distinct()
                .filter(wrong::canShowIn)
                .mapToObj(seed -> wrong.play(seed, wrong.variant))
                .filter(result ->
                        !result.passed() && result.failure().getMessage().contains(wrong.finding()))
                // What a right broker does not pass either has caught nothing.
                .filter(result ->
                        wrong.play(result.options().seed(), Variant.RIGHT).passed())
                .findFirst()
                .orElse(null);

        assertThat(caught)
                .withFailMessage(
                        "None of %d seeds catches %s. Give it a scripted scenario, or search further:%n%s",
                        MOST_SEEDS, wrong, VariantSeeds.command(wrong, FIRST + MOST_SEEDS))
                .isNotNull();
        if (Boolean.getBoolean("flotilla.sim.write")) {
            VariantSeeds.store(wrong, caught.options().seed());
        } else if (caught.options().seed() != stored) {
            System.out.println("To skip this search next time: "
                    + VariantSeeds.command(wrong, caught.options().seed()));
        }
        if (!ASKED_FOR.isEmpty()) {
            System.out.printf(
                    "| %s | %d | %s |%n",
                    wrong,
                    caught.options().seed(),
                    caught.failure().getMessage().lines().findFirst().orElse(""));
        }
    }
}
