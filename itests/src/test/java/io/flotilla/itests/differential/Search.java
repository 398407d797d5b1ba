package io.flotilla.itests.differential;

import io.flotilla.itests.differential.Episode.Outcome;
import io.flotilla.itests.differential.client.Endpoint;
import io.flotilla.itests.differential.client.Exchange;
import io.flotilla.itests.differential.client.Family;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Plays sequences and collects their unlisted differences. Several threads may play at once, each with its own guest. */
final class Search {
    /** Episodes kept per signature, in case the shortest does not repeat. */
    private static final int CANDIDATES = 3;

    private final Endpoint kafka;
    private final Endpoint flotilla;
    private final List<Family> families;
    private final AllowedDifferences allowed;
    private final Map<String, List<Finding>> findings = new TreeMap<>();
    private final Set<String> covered = ConcurrentHashMap.newKeySet();
    private final AtomicInteger splits = new AtomicInteger();

    Search(Endpoint kafka, Endpoint flotilla, List<Family> families, AllowedDifferences allowed) {
        this.kafka = kafka;
        this.flotilla = flotilla;
        this.families = families;
        this.allowed = allowed;
    }

    /** Plays steps until so many requests are compared. After a step that may have split the states, it goes on under a fresh prefix. */
    void play(long seed, List<Step> steps, int requests, String guest) {
        int compared = 0;
        int next = 0;
        while (next < steps.size() && compared < requests) {
            try (Episode episode = new Episode(kafka, flotilla, guest, families)) {
                boolean split = false;
                while (!split && next < steps.size() && compared < requests) {
                    Step step = steps.get(next++);
                    Outcome outcome = episode.play(step);
                    compared += outcome.kafka().size();
                    outcome.kafka().forEach(exchange -> covered.add(exchange.api().name + " v" + exchange.version()));
                    split = judge(seed, episode, outcome) && step.kind().writes();
                }
                splits.addAndGet(split ? 1 : 0);
            }
        }
    }

    /** Returns whether the brokers may have done different things. */
    private boolean judge(long seed, Episode episode, Outcome outcome) {
        boolean split = outcome.diverged();
        for (Difference difference : outcome.differences()) {
            boolean listed = allowed.allow(difference);
            if (!listed) {
                add(new Finding(seed, episode.steps(), difference, List.of(outcome)));
            }
            split |= difference.isErrorCode()
                    ? !(isRefusal(difference.kafka()) && isRefusal(difference.flotilla())) || !listed
                    : !listed && !difference.isMessage();
        }
        return split;
    }

    private static boolean isRefusal(String outcome) {
        return outcome.matches("(?!NONE)[A-Z_]+");
    }

    private synchronized void add(Finding finding) {
        List<Finding> alike =
                findings.computeIfAbsent(finding.difference().signature(), signature -> new ArrayList<>());
        if (alike.isEmpty()) {
            System.out.println("Not yet confirmed: " + finding.describe());
        }
        alike.add(finding);
        alike.sort(Comparator.comparingInt(each -> each.steps().size()));
        if (alike.size() > CANDIDATES) {
            alike.remove(CANDIDATES);
        }
    }

    synchronized int distinct() {
        return findings.size();
    }

    int splits() {
        return splits.get();
    }

    /** Such as {@code Produce v3}. */
    Set<String> covered() {
        return covered;
    }

    /**
     * Returns one finding per signature, once all sequences have ended. A difference that no replay repeats came from timing, and is only
     * printed.
     *
     * @param replays how many replays each may take to shrink; with 0, findings are neither confirmed nor shrunk
     */
    synchronized List<Finding> confirm(int replays) {
        List<Finding> confirmed = new ArrayList<>();
        findings.forEach((signature, alike) -> {
            if (replays == 0) {
                confirmed.add(alike.get(0));
                return;
            }
            alike.stream()
                    .map(finding -> replay(finding, finding.steps()))
                    .flatMap(Optional::stream)
                    .findFirst()
                    .ifPresentOrElse(
                            finding -> confirmed.add(shrink(finding, replays)),
                            () -> System.out.println(
                                    "Did not repeat: " + alike.get(0).describe()));
        });
        return confirmed;
    }

    /** Deletes ever smaller runs of steps, all but the last step, for as long as the difference stays. */
    private Finding shrink(Finding finding, int replays) {
        Finding shortest = finding;
        int left = replays;
        for (int run = finding.steps().size() - 1; run >= 1; run = run == 1 ? 0 : (run + 1) / 2) {
            int from = 0;
            while (from < shortest.steps().size() - 1 && left-- > 0) {
                List<Step> fewer = new ArrayList<>(shortest.steps());
                fewer.subList(from, Math.min(from + run, fewer.size() - 1)).clear();
                Optional<Finding> still = replay(finding, fewer);
                shortest = still.orElse(shortest);
                from += still.isPresent() ? 0 : run;
            }
        }
        return shortest;
    }

    private Optional<Finding> replay(Finding finding, List<Step> steps) {
        List<Outcome> outcomes = new ArrayList<>();
        try (Episode episode = new Episode(kafka, flotilla, Endpoint.guest(0), families)) {
            steps.forEach(step -> outcomes.add(episode.play(step)));
        }
        return outcomes.get(outcomes.size() - 1).differences().stream()
                .filter(difference ->
                        difference.signature().equals(finding.difference().signature()) && !allowed.allow(difference))
                .findFirst()
                .map(difference -> new Finding(finding.seed(), steps, difference, outcomes));
    }

    /**
     * A difference in the last of some steps.
     *
     * @param outcomes of the last steps, or of all
     */
    record Finding(long seed, List<Step> steps, Difference difference, List<Outcome> outcomes) {
        private static final int LINE_LIMIT = 900;

        String describe() {
            StringBuilder text =
                    new StringBuilder(difference.signature()).append("\n  ").append(cut(difference.toString()));
            for (Outcome outcome : outcomes) {
                for (int i = 0; i < outcome.kafka().size(); i++) {
                    Exchange exchange = outcome.kafka().get(i);
                    text.append("\n  > ").append(cut(exchange.describeRequest()));
                    if (exchange.equals(difference.exchange())) {
                        text.append("\n    Kafka:    ")
                                .append(cut(exchange.response().toString()));
                        text.append("\n    Flotilla: ")
                                .append(cut(outcome.flotilla().get(i).response().toString()));
                    }
                }
            }
            return text.toString();
        }

        /** @param options the further properties that a replay needs */
        String command(String options) {
            List<String> indexes =
                    steps.stream().map(step -> String.valueOf(step.index())).toList();
            return "\n  mvn verify -Dtest='DifferentialTest#answers*' -Dsurefire.failIfNoSpecifiedTests=false -Dflotilla.seed=%d%s -Dflotilla.differential.steps=%s"
                    .formatted(seed, options, String.join(",", indexes));
        }

        private static String cut(String line) {
            return line.length() > LINE_LIMIT ? line.substring(0, LINE_LIMIT) + "..." : line;
        }
    }
}
