package io.flotilla.log.flush;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/**
 * The targets of one directory that one event loop has given work in its current turn. They become dirty together when the turn ends, so
 * that the partitions of one request or frame share a round and a sync. Used on that loop only.
 */
@NullMarked
public final class TurnFlush {
    private final Flusher flusher;
    private final Executor loop;
    private final List<FlushTarget> targets = new ArrayList<>();
    private final Runnable turnEnded = this::turnEnded;

    TurnFlush(Flusher flusher, Executor loop) {
        this.flusher = flusher;
        this.loop = loop;
    }

    /** Has the target flushed once the loop has run the tasks that wait now. */
    public void add(FlushTarget target) {
        if (!target.inTurn) {
            target.inTurn = true;
            targets.add(target);
            if (targets.size() == 1) {
                loop.execute(turnEnded);
            }
        }
    }

    private void turnEnded() {
        try {
            for (int i = 0; i < targets.size(); i++) {
                targets.get(i).inTurn = false;
                flusher.markPatient(targets.get(i));
            }
        } finally {
            targets.clear();
        }
        if (flusher.failure() == null) {
            flusher.startRound();
        }
    }
}
