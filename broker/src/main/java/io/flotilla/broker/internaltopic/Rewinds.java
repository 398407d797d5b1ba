package io.flotilla.broker.internaltopic;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.internaltopic.Recoveries.Check;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Moves one coordinator's positions back to where their logs continued after {@link Recoveries}. It works in turns, with one question to the
 * leaders each, and repeats a group until its leaders have answered. Lives on the coordinator's loop.
 */
@NullMarked
public final class Rewinds {
    private static final int MAX_POSITIONS_PER_TURN = 5_000;
    private static final long RETRY_MS = 500;

    private final Recoveries recoveries;
    private final Timers timers;
    private final Positions positions;

    /** The groups to check, in order. */
    private final Set<String> queue = new LinkedHashSet<>();

    /** Whether a turn is scheduled or waits for its answers. True whenever the queue has a group. */
    private boolean running;

    /** What a coordinator stores. */
    public interface Positions {
        /** Returns how many positions a group has. */
        int count(String groupId);

        /** Returns the positions of a group that need a check. */
        List<Unchecked> unchecked(String groupId);
    }

    /**
     * A position that needs a check.
     *
     * @param limit takes the end offset, and returns the record that moves the position back. A position that stays is marked as checked only in
     *     memory, so that a restart rewrites nothing.
     */
    public record Unchecked(Check check, LongFunction<Optional<MachineRecord>> limit) {}

    public Rewinds(Recoveries recoveries, Timers timers, Positions positions) {
        this.recoveries = recoveries;
        this.timers = timers;
        this.positions = positions;
    }

    /** Starts to check these groups. */
    public void check(Collection<String> groupIds) {
        queue.addAll(groupIds);
        if (!running) {
            scheduleTurn(0);
        }
    }

    /** Starts to check a group, and returns the error that makes its reader retry. */
    public CoordinatorException postpone(String groupId) {
        check(List.of(groupId));
        return new CheckPendingException();
    }

    /** A position or a start awaits a check, which usually takes one round trip. */
    public static final class CheckPendingException extends CoordinatorException {
        private static final long serialVersionUID = 1L;

        public CheckPendingException() {
            super(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                    "the coordinator is checking the group's positions with the partitions' leaders");
        }
    }

    private void scheduleTurn(long delayMs) {
        running = !queue.isEmpty();
        if (running) {
            timers.schedule(this, delayMs, this::ask);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // It never fails.
    private Outcome<?> ask() {
        List<String> groups = new ArrayList<>();
        Set<Check> checks = new LinkedHashSet<>();
        Iterator<String> waiting = queue.iterator();
        for (int examined = 0; examined < MAX_POSITIONS_PER_TURN && waiting.hasNext(); ) {
            String groupId = waiting.next();
            waiting.remove();
            examined += 1 + positions.count(groupId);
            List<Unchecked> unchecked = positions.unchecked(groupId);
            if (!unchecked.isEmpty()) {
                groups.add(groupId);
                unchecked.forEach(position -> checks.add(position.check()));
            }
        }
        recoveries.ends(checks).thenAccept(ends -> timers.execute(() -> rewind(groups, ends)));
        return Outcome.read(null);
    }

    /** Reads the positions again, because a commit or another recovery may have come between. */
    private Outcome<?> rewind(List<String> groups, Map<Check, Long> ends) {
        List<MachineRecord> records = new ArrayList<>();
        for (String groupId : groups) {
            for (Unchecked position : positions.unchecked(groupId)) {
                Long end = ends.get(position.check());
                if (end == null) {
                    queue.add(groupId);
                } else {
                    position.limit().apply(end).ifPresent(records::add);
                }
            }
        }
        scheduleTurn(ends.isEmpty() && !groups.isEmpty() ? RETRY_MS : 0);
        return Outcome.ofMany(records, null);
    }
}
