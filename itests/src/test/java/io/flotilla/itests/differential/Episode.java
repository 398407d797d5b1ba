package io.flotilla.itests.differential;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Endpoint;
import io.flotilla.itests.differential.client.Exchange;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.Prefixes;
import io.flotilla.itests.differential.steps.Leftovers;
import java.util.ArrayList;
import java.util.List;

/** Steps that run against both brokers under one fresh prefix, for as long as their states agree. Not thread-safe. */
final class Episode implements AutoCloseable {
    private final Client kafka;
    private final Client flotilla;
    private final List<Family> families;
    private final List<Step> steps = new ArrayList<>();

    Episode(Endpoint kafka, Endpoint flotilla, String guest, List<Family> families) {
        String prefix = Prefixes.next();
        this.kafka = new Client(kafka, prefix, guest);
        this.flotilla = new Client(flotilla, prefix, guest);
        this.families = families;
    }

    /** Plays a step. Its later requests are not compared once one of them has had different outcomes. */
    Outcome play(Step step) {
        steps.add(step);
        List<Exchange> theirs = kafka.play(step.kind(), step.seed());
        List<Exchange> ours = flotilla.play(step.kind(), step.seed());
        List<Difference> differences = new ArrayList<>();
        int shared = Math.min(theirs.size(), ours.size());
        for (int i = 0; i < shared; i++) {
            List<Difference> found = Comparison.of(theirs.get(i), ours.get(i));
            differences.addAll(found);
            if (found.stream().anyMatch(Difference::isErrorCode)) {
                boolean cutShort = Math.max(theirs.size(), ours.size()) > i + 1;
                return new Outcome(theirs.subList(0, i + 1), ours.subList(0, i + 1), differences, cutShort);
            }
        }
        if (theirs.size() != ours.size()) {
            Exchange extra = (theirs.size() > shared ? theirs : ours).get(shared);
            String answer = extra.response().isTextual() ? extra.response().textValue() : "a further request";
            differences.add(new Difference(
                    extra,
                    "response",
                    theirs.size() > shared ? answer : "absent",
                    ours.size() > shared ? answer : "absent",
                    "NONE"));
        }
        return new Outcome(theirs.subList(0, shared), ours.subList(0, shared), differences, kafka.hasDiverged());
    }

    private boolean wasPlayed(Family family) {
        return steps.stream().anyMatch(step -> step.family().equals(family));
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }

    @Override
    public void close() {
        for (Client client : List.of(kafka, flotilla)) {
            try (client) {
                families.stream().filter(this::wasPlayed).forEach(family -> family.cleanUp(client));
                Leftovers.remove(client);
            }
        }
    }

    /**
     * The exchanges that a step compared, pair by pair.
     *
     * @param diverged whether the brokers may have done different things that no exchange shows
     */
    record Outcome(List<Exchange> kafka, List<Exchange> flotilla, List<Difference> differences, boolean diverged) {}
}
