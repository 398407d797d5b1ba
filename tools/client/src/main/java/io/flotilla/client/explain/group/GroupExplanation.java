package io.flotilla.client.explain.group;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Whether a group keeps up, and why not. Its texts contain users' text.
 *
 * @param verdict one sentence
 * @param outlook the end of the verdict, such as {@code keeps up}
 * @param causes the most important first; none if the group is healthy, or the evidence is too weak
 * @param notes what else to know, and what could not be checked
 * @param keepsUp whether the group is known to be healthy
 * @param isFinal false if further samples may show a cause
 */
public record GroupExplanation(
        String verdict, String outlook, List<Cause> causes, List<String> notes, boolean keepsUp, boolean isFinal) {
    /** The kinds of cause, the most important first. JSON has their names in lower case. */
    public enum Kind {
        RECORDS_LOST,
        PAUSED,
        NO_LEADER,
        REBALANCING,
        NO_MEMBERS,
        UNASSIGNED,
        OPEN_TRANSACTION,
        THROTTLED,
        STUCK,
        SKEWED,
        SLOW,
        DEAD_LETTERS
    }

    /**
     * One reason why the group is behind, lacks records, or has failed jobs.
     *
     * @param text the evidence, in a few sentences
     * @param steps what to do next
     * @param details the same evidence for programs: texts and numbers, null where unknown
     */
    public record Cause(Kind kind, String text, List<Step> steps, Map<String, @Nullable Object> details) {}

    /**
     * A command to run next.
     *
     * @param purpose such as {@code See what waits}
     * @param command quoted for a POSIX shell
     */
    public record Step(String purpose, String command) {}
}
