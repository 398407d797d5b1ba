package io.flotilla.broker.fitness;

import io.flotilla.log.dir.DirectoryView;
import java.util.List;
import java.util.function.Predicate;

/** Whether a broker is fit to lead, and why not. Immutable. */
public record Verdict(List<Problem> problems) {
    public static final Verdict FIT = new Verdict(List.of());

    public Verdict {
        problems = List.copyOf(problems);
    }

    public boolean isFit() {
        return problems.isEmpty();
    }

    public boolean has(Reason reason) {
        return problems.stream().anyMatch(problem -> problem.reason() == reason);
    }

    /** The verdict on the replicas in one of this broker's log directories. */
    public Verdict in(DirectoryView directory) {
        return isFit() ? this : in(Problem.pathOf(directory));
    }

    /** The verdict on the replicas in the log directory with this absolute path. */
    public Verdict in(String directory) {
        return filter(problem -> problem.directory() == null || directory.equals(problem.directory()));
    }

    public Verdict filter(Predicate<Problem> keep) {
        return new Verdict(problems.stream().filter(keep).toList());
    }
}
