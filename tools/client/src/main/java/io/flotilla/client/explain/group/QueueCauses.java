package io.flotilla.client.explain.group;

import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.queues.QueueStatus;
import io.flotilla.wire.text.Amounts;
import java.util.Optional;

/** The causes that only a share group can have. */
final class QueueCauses {
    private QueueCauses() {}

    static Optional<Cause> blocked(String group, QueueStatus status) {
        return status.blocked().stream()
                .findFirst()
                .map(queue -> new CauseBuilder(Kind.STUCK)
                        .say(queue.partition() + " is blocked: " + queue.cause() + ".")
                        .step("See its dead-letter topic", "group describe", group, "--settings")
                        .partition(queue.partition())
                        .build());
    }

    static Optional<Cause> deadLetters(String group, QueueStatus status) {
        if (status.letters() == 0) {
            return Optional.empty();
        }
        CauseBuilder cause = new CauseBuilder(Kind.DEAD_LETTERS)
                .say("%s%s failed, and no redrive has sent %s back. The lag does not count failed jobs."
                        .formatted(
                                status.isLowerBound() ? "At least " : "",
                                Amounts.count(status.letters(), "job"),
                                status.letters() == 1 ? "it" : "them"))
                .step("Count them", "group redrive", group)
                .step("Send them back", "group redrive", group, "--yes")
                .detail("letters", status.letters())
                .detail("rejected", status.rejected());
        if (status.rejected() > 0) {
            cause.say("The workers rejected " + Amounts.number(status.rejected())
                    + ". If they reject as a filter, set the group's share.dead.letters.keep=exhausted.");
        }
        return Optional.of(cause.build());
    }
}
