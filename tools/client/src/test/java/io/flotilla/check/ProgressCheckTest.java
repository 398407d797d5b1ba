package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.Healed;
import io.flotilla.check.Event.Note;
import io.flotilla.check.Event.Positioned;
import io.flotilla.check.Event.SendIndeterminate;
import io.flotilla.check.Event.SendInvoked;
import io.flotilla.check.Violation.Kind;
import org.junit.jupiter.api.Test;

/** What the checker makes of a cluster that does not go on once the faults are over. */
class ProgressCheckTest extends HistoryFixture {
    @Test
    void findsNoProgressAfterHealing() {
        fine();
        add(new Healed(), new SendInvoked("a", P, "a4"), new SendIndeterminate("a", P, "a4", "timeout"));
        end();
        only(Kind.NO_PROGRESS);
    }

    @Test
    void findsASendThatIsNeverAnswered() {
        fine();
        add(new SendInvoked("a", P, "a4"), new Healed());
        end();
        only(Kind.NO_PROGRESS);
    }

    @Test
    void findsAStuckReader() {
        fine();
        add(new Positioned("s", P, 1), new Healed());
        end();
        assertThat(only(Kind.NO_PROGRESS).text()).contains("s has stopped at 1");
    }

    @Test
    void findsAStuckReplica() {
        fine();
        add(new Healed());
        replica("1", 0, "a0", "a1", "a2", "a3");
        replica("2", 0, "a0", "a1", "a2");
        assertThat(only(Kind.NO_PROGRESS).text()).contains("2 has stopped at 3");
    }

    @Test
    void progressAfterHealingIsFine() {
        add(
                new SendInvoked("a", P, "a0"),
                new SendIndeterminate("a", P, "a0", "timeout"),
                new Note("cut"),
                new Healed());
        sent("a", "a1", 0);
        add(new Positioned("r", P, 0), polled("r", 0, "a1"));
        ends(0, "a1");
        assertThat(Checker.check(history)).isEmpty();
    }
}
