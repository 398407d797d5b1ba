package io.flotilla.console.groups;

import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.queues.DeadLetterCount;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.client.queues.QueueStatus;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Visit;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Shares one {@link QueueReport} among a session's pages and their groups. */
@NullMarked
public final class QueueReports {
    private static final Duration MAX_AGE = Duration.ofSeconds(3);

    private QueueReports() {}

    /** Empty if no broker answers. */
    public static QueueReport of(Visit visit) {
        return visit.memory()
                .cached(
                        "queues",
                        QueueReport.class,
                        MAX_AGE,
                        () -> Part.load(() -> QueueReport.read(visit.client())).orElse(QueueReport.EMPTY));
    }

    static QueueStatus status(Visit visit, Group group, DeadLetterCount counted) {
        return group.type() == GroupType.SHARE ? QueueStatus.of(group.id(), of(visit), counted) : QueueStatus.NONE;
    }
}
