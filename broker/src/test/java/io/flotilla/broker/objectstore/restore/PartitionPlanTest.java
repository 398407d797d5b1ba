package io.flotilla.broker.objectstore.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.restore.PartitionPlan.Extent;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Fact;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Reason;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Refuse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Walks all combinations of facts. {@code -Dflotilla.docs.write=true} rewrites the manual's table. */
@NullMarked
final class PartitionPlanTest {
    private static final Path PAGE = Path.of("..", "docs", "internals", "cuts.md");
    private static final String BEGIN = "<!-- PartitionPlanTest generates this table. -->\n";
    private static final String END = "<!-- End of the generated table. -->";

    private static final Map<Set<Fact>, PartitionPlan> PLANS = IntStream.range(0, 1 << Fact.values().length)
            .mapToObj(PartitionPlanTest::combination)
            .collect(Collectors.toMap(facts -> facts, facts -> plan(facts, new ArrayList<>())));

    private record Row(Set<Fact> facts, PartitionPlan plan) {}

    @Test
    void theManualShowsThePlanOfEveryCombination() throws IOException {
        List<Row> rows = new ArrayList<>();
        addPaths(new LinkedHashSet<>(), 0, rows);
        assertThat(isExact(rows)).isTrue();
        String table = "\n| Facts | Plan | If the operator accepts the risk |\n|---|---|---|\n"
                + shortest(rows).stream().map(PartitionPlanTest::format).collect(Collectors.joining()) + "\n";

        String page = Files.readString(PAGE);
        String expected =
                page.substring(0, page.indexOf(BEGIN) + BEGIN.length()) + table + page.substring(page.indexOf(END));
        if (Boolean.getBoolean("flotilla.docs.write")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE)).isEqualTo(expected);
        assertThat(Fact.values()).allSatisfy(fact -> assertThat(page).contains("\n| `" + fact + "` | "));
    }

    @Test
    void everyExtentAndEveryRefusalOccurs() {
        assertThat(PLANS.values()).contains(Extent.values());
        assertThat(PLANS.values().stream()
                        .filter(Refuse.class::isInstance)
                        .map(plan -> ((Refuse) plan).reason())
                        .distinct())
                .containsExactlyInAnyOrder(Reason.values());
    }

    @Test
    void noPartitionKeepsTransactionsBeyondItsCutUnasked() {
        PLANS.forEach((facts, plan) -> {
            boolean maySplit = (facts.contains(Fact.UNCOVERED) || facts.contains(Fact.RECOVERED_SINCE))
                    ? facts.contains(Fact.ENDS_WITH_TRANSACTIONS)
                    : facts.contains(Fact.TRANSACTIONS_FOLLOW)
                            || facts.containsAll(Set.of(Fact.HAD_TRANSACTIONS, Fact.LOST_RECORDS));
            if (maySplit) {
                assertThat(plan).as("%s", facts).isNotIn(Extent.KEEP_ALL, Extent.KEEP_ALL_WITH_TRIMMED);
            }
        });
    }

    @Test
    void aRestoreToATimeEndsAtItsCutOrFails() {
        PLANS.forEach((facts, plan) -> {
            if (facts.contains(Fact.TO_A_TIME)) {
                boolean isIntact = Collections.disjoint(
                        facts,
                        Set.of(
                                Fact.UNCOVERED,
                                Fact.RECOVERED_SINCE,
                                Fact.FORGOTTEN_SINCE,
                                Fact.GAP_BELOW_CUT,
                                Fact.OBJECTS_MISSING));
                assertThat(plan instanceof Refuse refusal ? refusal.ifAccepted() : plan)
                        .isEqualTo(isIntact ? Extent.END_AT_CUT : null);
                assertThat(plan instanceof Refuse).isEqualTo(!isIntact || facts.contains(Fact.UPLOADS_DELAYED));
            }
        });
    }

    @Test
    void noPartitionReturnsWithAGapUnasked() {
        PLANS.forEach((facts, plan) -> {
            assertThat(plan == Extent.END_AT_CUT && facts.contains(Fact.GAP_BELOW_CUT))
                    .isFalse();
            assertThat(plan == Extent.KEEP_ALL_WITH_TRIMMED && facts.contains(Fact.GAP_IN_TRIMMED))
                    .isFalse();
        });
    }

    @Test
    void anUnchangedPlainPartitionJoinsNoRanges() {
        List<Fact> asked = new ArrayList<>();

        assertThat(plan(Set.of(), asked)).isEqualTo(Extent.KEEP_ALL);
        assertThat(asked)
                .doesNotContain(
                        Fact.ENDS_WITH_TRANSACTIONS,
                        Fact.LOST_RECORDS,
                        Fact.GAP_IN_TRIMMED,
                        Fact.GAP_BELOW_CUT,
                        Fact.CUT_IS_OLD);
    }

    private static Set<Fact> combination(int bits) {
        List<Fact> all = Arrays.asList(Fact.values());
        return all.stream()
                .filter(fact -> (bits >> all.indexOf(fact) & 1) == 1)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fact.class)));
    }

    private static PartitionPlan plan(Set<Fact> facts, List<Fact> asked) {
        try {
            return PartitionPlan.of(fact -> {
                asked.add(fact);
                return facts.contains(fact);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a row for each way through the function. "Yes" comes first, so a row need not name the facts that do not hold. */
    private static void addPaths(Set<Fact> holding, int answered, List<Row> rows) {
        List<Fact> asked = new ArrayList<>();
        PartitionPlan plan = plan(holding, asked);
        for (int i = answered; i < asked.size(); i++) {
            Set<Fact> more = new LinkedHashSet<>(holding);
            if (asked.indexOf(asked.get(i)) == i && more.add(asked.get(i))) {
                addPaths(more, i + 1, rows);
            }
        }
        rows.add(new Row(holding, plan));
    }

    private static List<Row> shortest(List<Row> all) {
        List<Row> rows = new ArrayList<>(all);
        for (Row row : all.reversed()) {
            int index = rows.indexOf(row);
            rows.remove(index);
            if (!isExact(rows)) {
                rows.add(index, row);
            }
        }
        return rows;
    }

    private static boolean isExact(List<Row> rows) {
        return PLANS.entrySet().stream()
                .allMatch(each -> rows.stream()
                        .filter(row -> each.getKey().containsAll(row.facts()))
                        .findFirst()
                        .filter(row -> row.plan().equals(each.getValue()))
                        .isPresent());
    }

    private static String format(Row row) {
        String facts = row.facts().isEmpty()
                ? "otherwise"
                : row.facts().stream().map(fact -> "`" + fact + "`").collect(Collectors.joining(", "));
        return switch (row.plan()) {
            case Extent extent -> "| %s | `%s` | |\n".formatted(facts, extent);
            case Refuse(Reason reason, Extent extent) ->
                "| %s | refuse: `%s` | %s |\n"
                        .formatted(facts, reason, extent == null ? "not possible" : "`" + extent + "`");
        };
    }
}
