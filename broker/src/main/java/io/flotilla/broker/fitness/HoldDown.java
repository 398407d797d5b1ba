package io.flotilla.broker.fitness;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rule against flapping. A problem counts once three checks in a row have observed it, or at once if it blocks writes. It then counts
 * until 30 checks have not observed it. Each relapse doubles that number. Not thread-safe.
 */
final class HoldDown {
    private static final Logger LOG = LoggerFactory.getLogger(HoldDown.class);

    private static final int CONFIRMING_CHECKS = 3;
    private static final int MIN_RECOVERY_CHECKS = 30;
    private static final int MAX_RECOVERY_CHECKS = 960;

    private record Subject(Reason reason, @Nullable String directory) {}

    private final Map<Subject, History> histories = new LinkedHashMap<>();

    /** Takes the problems that one round of checks has observed. */
    Verdict update(List<Problem> observed) {
        Set<Subject> current = new HashSet<>();
        for (Problem problem : observed) {
            Subject subject = new Subject(problem.reason(), problem.directory());
            current.add(subject);
            histories.computeIfAbsent(subject, absent -> new History(problem)).observed(problem);
        }
        List<Problem> problems = new ArrayList<>();
        histories.forEach((subject, history) -> {
            if (!current.contains(subject)) {
                history.notObserved();
            }
            if (history.counts) {
                problems.add(history.latest);
            }
        });
        histories.values().removeIf(history -> history.badChecks == 0 && history.goodChecks >= 2 * MAX_RECOVERY_CHECKS);
        return new Verdict(problems);
    }

    private static final class History {
        Problem latest;
        boolean counts;

        /** In a row. */
        long badChecks;

        /** Since the problem was last confirmed. */
        long goodChecks;

        /** The good checks that end the problem; 0 until it has counted once. */
        int recoveryChecks;

        History(Problem first) {
            latest = first;
        }

        void observed(Problem problem) {
            latest = problem;
            if (++badChecks < CONFIRMING_CHECKS && !problem.reason().blocksWrites()) {
                return;
            }
            goodChecks = 0;
            if (!counts) {
                counts = true;
                recoveryChecks = Math.max(MIN_RECOVERY_CHECKS, Math.min(2 * recoveryChecks, MAX_RECOVERY_CHECKS));
                LOG.warn(
                        "This broker is unfit to lead ({}): {}",
                        problem.reason().label(),
                        problem.detail());
            }
        }

        void notObserved() {
            latest = new Problem(latest.reason(), latest.directory(), latest.detail(), true);
            badChecks = 0;
            goodChecks++;
            // The survivor of the others' outage has nothing to recover from. Repeated cuts count as a lossy link.
            if (counts && (goodChecks >= recoveryChecks || latest.reason() == Reason.MINORITY)) {
                counts = false;
                String where = latest.directory() == null ? "" : " in " + latest.directory();
                LOG.info("This broker has recovered from {}{}", latest.reason().label(), where);
            }
        }
    }
}
