package io.flotilla.check;

import static io.flotilla.check.Event.Visibility.ABORTED;
import static io.flotilla.check.Event.Visibility.VISIBLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.TransactionCommitInvoked;
import io.flotilla.check.Event.Transformed;
import io.flotilla.check.Violation.Kind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The input is i0 and i1 in P; the output goes to Q. */
class TransformCheckTest extends TransactionFixture {
    @BeforeEach
    void input() {
        sent("in", "i0", 0);
        sent("in", "i1", 1);
        ends(0, "i0", "i1");
    }

    private void transform(String transaction, int input, long outputOffset) {
        begin(transaction);
        add(new Transformed(transaction, P, "i" + input, input));
        write(transaction, Q, transaction, outputOffset);
    }

    @Test
    void inputIsTransformedAgainAfterAnAbort() {
        transform("x", 0, 0);
        transform("y", 0, 2);
        commit("y");
        holds("1", Q, stored(0, "x", ABORTED), stored(2, "y", VISIBLE));
        assertThat(kinds()).isEmpty();
    }

    @Test
    void anUnansweredCommitKeepsItsOutputAndLosesItsOffset() {
        transform("x", 0, 0);
        add(new TransactionCommitInvoked("x"));
        transform("y", 0, 2);
        commit("y");
        holds("1", Q, stored(0, "x", VISIBLE), stored(2, "y", VISIBLE));
        assertThat(only(Kind.DOUBLED_OUTPUT).text()).contains("i0");
    }

    @Test
    void anAbortKeepsItsOffset() {
        transform("x", 0, 0);
        transform("y", 1, 2);
        commit("y");
        holds("1", Q, stored(0, "x", ABORTED), stored(2, "y", VISIBLE));
        assertThat(only(Kind.MISSING_OUTPUT).text()).contains("i0");
    }
}
