package io.flotilla.check;

import io.flotilla.check.Event.Stored;
import io.flotilla.check.Event.Transformed;
import io.flotilla.check.History.Entry;
import io.flotilla.check.Transactions.Outcome;
import io.flotilla.check.Violation.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A consume-transform-produce loop commits output for each committed input record exactly once. The input is not compacted. */
@NullMarked
final class TransformCheck implements Check {
    @Override
    public void check(Facts facts, Report report) {
        Map<String, Entry> committed = new HashMap<>();
        Set<String> possiblyCommitted = new HashSet<>();
        long lastCommitted = -1;
        for (Entry entry : facts.entries) {
            if (!(entry.event() instanceof Transformed input)) {
                continue;
            }
            Outcome outcome = facts.transactions.named(input.transaction()).outcome();
            if (outcome != Outcome.ABORTED) {
                possiblyCommitted.add(input.key());
            }
            if (outcome == Outcome.COMMITTED) {
                lastCommitted = Math.max(lastCommitted, input.offset());
                Entry first = committed.putIfAbsent(input.key(), entry);
                if (first != null) {
                    report.add(Kind.DOUBLED_OUTPUT, input.key() + " has output in two transactions", first, entry);
                }
            }
        }
        if (lastCommitted >= 0 && !facts.isDeleted()) {
            checkComplete(facts, possiblyCommitted, lastCommitted, report);
        }
    }

    private static void checkComplete(Facts facts, Set<String> possiblyCommitted, long lastCommitted, Report report) {
        for (Stored record : facts.log().records()) {
            if (record.key() != null
                    && record.offset() < lastCommitted
                    && !facts.mayBeGone(record.offset())
                    && facts.outcome(record.key()) == Outcome.COMMITTED
                    && !possiblyCommitted.contains(record.key())) {
                report.add(
                        Kind.MISSING_OUTPUT,
                        record.key() + " at " + record.offset() + " has no output, but offset " + lastCommitted
                                + " has");
            }
        }
    }
}
