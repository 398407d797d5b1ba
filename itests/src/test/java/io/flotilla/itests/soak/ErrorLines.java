package io.flotilla.itests.soak;

import io.flotilla.itests.chaos.FaultKind;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.soak.load.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/** Reports each error in a cluster's logs, unless a recent fault at that broker explains it. */
final class ErrorLines {
    /** The scrubber may take this long to find a flipped bit. */
    private static final Duration RECENT = Duration.ofMinutes(5);

    private static final List<String> OF_CORRUPTION = List.of("found corruption", "is corrupt");

    /** Parts of the errors that a fault may cause. Kills, pauses, network faults, clock jumps and outages of the store explain none. */
    private static final Map<FaultKind, List<String>> EXPLAINED = Map.of(
            FaultKind.FILL,
            List.of("No space left on device", "Disk full", " is full"),
            FaultKind.ROLL_BACK,
            List.of("has been rolled back"),
            FaultKind.FLIP,
            OF_CORRUPTION,
            FaultKind.FLIP_WHILE_DOWN,
            OF_CORRUPTION);

    private record Allowance(int broker, String part) {}

    private final Journal journal;
    private final String name;
    private final ProcessCluster cluster;
    private final IntPredicate runsPreviousRelease;

    /** When each ends, in the journal's time. */
    private final Map<Allowance, Duration> allowances = new HashMap<>();

    private final Map<Integer, Integer> checkedChars = new HashMap<>();

    /** @param runsPreviousRelease whose errors are only shown, because no change can fix them */
    ErrorLines(Journal journal, String name, ProcessCluster cluster, IntPredicate runsPreviousRelease) {
        this.runsPreviousRelease = runsPreviousRelease;
        this.journal = journal;
        this.name = name;
        this.cluster = cluster;
    }

    void allow(int broker, FaultKind kind) {
        for (String part : EXPLAINED.getOrDefault(kind, List.of())) {
            allowances.put(new Allowance(broker, part), journal.elapsed().plus(RECENT));
        }
    }

    /** Reads what the brokers have logged since the last call. */
    void check() throws IOException {
        for (int id = 1; id <= cluster.brokers(); id++) {
            String log = cluster.log(id);
            int end = log.lastIndexOf('\n') + 1;
            for (String line :
                    log.substring(checkedChars.getOrDefault(id, 0), end).lines().toList()) {
                if (line.contains(" ERROR ") && !isExplained(id, line)) {
                    report(id, line);
                }
            }
            checkedChars.put(id, end);
        }
        allowances.values().removeIf(until -> until.compareTo(journal.elapsed()) < 0);
    }

    private void report(int broker, String line) {
        if (runsPreviousRelease.test(broker)) {
            journal.say("  the previous release logged at broker " + broker + ": " + line);
        } else {
            journal.violation(name + " " + broker + " logged: " + line);
        }
    }

    private boolean isExplained(int broker, String line) {
        return allowances.keySet().stream()
                .anyMatch(allowed -> allowed.broker() == broker && line.contains(allowed.part()));
    }
}
