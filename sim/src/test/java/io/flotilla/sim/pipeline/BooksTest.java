package io.flotilla.sim.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BooksTest {
    private static final Posting DEBIT = new Posting("t", "a", -5);
    private static final Posting CREDIT = new Posting("t", "b", 5);
    private static final List<Posting> INPUTS = List.of(DEBIT, CREDIT);
    private static final Statement DEBITED = new Statement(-5, DEBIT);
    private static final Statement CREDITED = new Statement(5, CREDIT);
    private static final Map<String, Long> BALANCES = Map.of("a", -5L, "b", 5L);
    private static final Set<String> TRANSFER = Set.of("t");

    @Test
    void aTransferMayBeAbsentUnlessItIsRequired() {
        Books empty = new Books(List.of(), List.of(), Map.of());
        assertThat(empty.violations(Set.of(), TRANSFER, false)).isEmpty();
        assertThat(violations(empty)).containsExactly("transfer t is lost");
    }

    @Test
    void aWholeTransferNeedsItsCommit() {
        Books whole = new Books(INPUTS, List.of(DEBITED, CREDITED), BALANCES);
        assertThat(violations(whole)).isEmpty();
        assertThat(whole.violations(Set.of(), Set.of(), false)).containsExactly("transfer t was never committed");
    }

    @Test
    void findsHalfATransfer() {
        assertThat(violations(new Books(INPUTS, List.of(DEBITED), Map.of("a", -5L))))
                .containsExactly("transfer t is split", "t/b/5 has no result");
    }

    @Test
    void findsARepeatedResult() {
        assertThat(violations(new Books(INPUTS, List.of(DEBITED, CREDITED, CREDITED), BALANCES)))
                .containsExactly("t/b/5 has two results", "result 5<t/b/5 does not follow from the balance 5");
    }

    @Test
    void findsABalanceThatTheChangelogLacks() {
        assertThat(violations(new Books(INPUTS, List.of(DEBITED, CREDITED), Map.of("a", -5L))))
                .containsExactly("the changelog has {a=-5}, but the results end with {a=-5, b=5}");
    }

    @Test
    void onlyATrimExplainsAResultWithoutInput() {
        Books trimmed = new Books(List.of(CREDIT), List.of(DEBITED, CREDITED), BALANCES);
        assertThat(trimmed.violations(TRANSFER, TRANSFER, true)).isEmpty();
        assertThat(violations(trimmed)).containsExactly("result -5<t/a/-5 has no input");
    }

    private static List<String> violations(Books books) {
        return books.violations(TRANSFER, TRANSFER, false);
    }
}
