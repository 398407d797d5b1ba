package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.Stored;
import io.flotilla.check.Violation.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the checker makes of what replicas hold in the end. */
class ReplicaCheckTest extends HistoryFixture {
    @Test
    void whatAReplicaLacksInItsEndIsNoLossBeforeHealing() {
        fine();
        replica("1", 0, "a0", "a1", "a2", "a3");
        replica("2", 0, "a0", "a1");
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void findsReplicasThatDiffer() {
        for (Stored other :
                List.of(new Stored(1, 1, "a1", 999), new Stored(1, 2, "a1", 1), new Stored(1, 1, "b1", 1))) {
            History each = new History(() -> 0);
            each.add(new ReplicaLog("1", P, 0, 2, List.of(new Stored(0, 1, "a0", 0), new Stored(1, 1, "a1", 1))));
            each.add(new ReplicaLog("2", P, 0, 2, List.of(new Stored(0, 1, "a0", 0), other)));
            assertThat(Checker.check(each)).extracting(Violation::kind).containsExactly(Kind.REPLICAS_DIFFER);
        }
    }

    @Test
    void findsAHoleInAReplica() {
        ReplicaLog hole = new ReplicaLog("2", P, 0, 2, List.of(new Stored(1, 1, "a1", 1)));
        replica("1", 0, "a0", "a1");
        add(hole);
        only(Kind.REPLICAS_DIFFER);
    }

    @Test
    void replicasMayBeginAndEndApart() {
        replica("1", 0, "a0", "a1");
        add(new ReplicaLog("2", P, 1, 3, List.of(new Stored(1, 1, "a1", 1), new Stored(2, 1, "a2", 2))));
        assertThat(Checker.check(history)).isEmpty();
    }
}
