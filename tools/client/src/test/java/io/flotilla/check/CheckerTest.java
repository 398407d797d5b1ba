package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.check.Event.CommitFetched;
import io.flotilla.check.Event.Denied;
import io.flotilla.check.Event.Healed;
import io.flotilla.check.Event.SendAcknowledged;
import io.flotilla.check.Event.SendInvoked;
import io.flotilla.check.Event.TopicDeleted;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What holds for all that is checked. */
class CheckerTest extends HistoryFixture {
    @Test
    void nothingIsFoundWhereAllIsWell() {
        fine();
        end();
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void aDeletedTopicOwesNothing() {
        fine();
        add(new TopicDeleted("t"), new CommitFetched("g", P, -1, history.mark()));
        add(new Denied("r", P, -1, "UNKNOWN_TOPIC_OR_PARTITION", history.mark()), new Healed());
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void aHistoryThatMakesNoSenseIsRefused() {
        add(new SendAcknowledged("a", P, "a0", 0));
        assertThatThrownBy(() -> Checker.check(history)).isInstanceOf(IllegalArgumentException.class);
        History twice = new History(() -> 0);
        twice.add(new SendInvoked("a", P, "a0"));
        twice.add(new SendInvoked("b", P, "a0"));
        assertThatThrownBy(() -> Checker.check(twice)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theReportCountsAllAndShowsTheFirst() {
        sent("a", "a0", 0);
        sent("a", "a1", 1);
        List<Violation> violations = Checker.check(history);
        assertThat(Violation.report(violations, 1))
                .contains("LOST_WRITE=2", "a0 at 0")
                .doesNotContain("a1 at 1");
    }
}
