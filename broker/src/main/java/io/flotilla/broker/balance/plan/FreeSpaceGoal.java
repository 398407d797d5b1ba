package io.flotilla.broker.balance.plan;

import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.balance.plan.Space.Directory;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The goal that relieves log directories past the ceiling: into the broker's other directories, or else to other brokers. */
@NullMarked
final class FreeSpaceGoal {
    /** By directory and plan. A broker queues these moves and runs one at a time, so the limit on reassignments does not apply. */
    private static final int MAX_LOCAL_MOVES = 500;

    private final Layout layout;
    private final Space space;
    private final Repairs repairs;

    FreeSpaceGoal(Layout layout, Repairs repairs) {
        this.layout = layout;
        this.space = layout.space();
        this.repairs = repairs;
    }

    void relieve() {
        for (int broker : layout.available()) {
            for (Directory directory : space.directories(broker)) {
                if (directory.isPastCeiling()) {
                    moveWithin(broker, directory);
                    moveAway(broker, directory);
                }
            }
        }
    }

    /** Continues until the directories are even, so that an added disk takes its share at once. */
    private void moveWithin(int broker, Directory from) {
        int moves = 0;
        for (int partition : largestFirst(broker, from)) {
            long size = layout.size(partition);
            Directory to = space.emptiest(broker, size);
            if (to != from
                    && !layout.partition(partition).moving()
                    && to.fitsWithMargin(size)
                    && (from.isPastCeiling() || to.finalShare(size) <= from.finalShare(-size))
                    && moves++ < MAX_LOCAL_MOVES) {
                space.move(partition, broker, broker);
            }
        }
    }

    private void moveAway(int broker, Directory from) {
        for (int partition : largestFirst(broker, from)) {
            if (layout.isOpen()
                    && from.isPastCeiling()
                    && layout.partition(partition)
                            .mayLeave(layout.broker(broker).id())) {
                repairs.moveToBest(
                        partition,
                        broker,
                        Reason.FREE_SPACE,
                        to -> space.fitsWithMargin(to, layout.size(partition))
                                && layout.keepsRacks(partition, broker, to));
            }
        }
    }

    private List<Integer> largestFirst(int broker, Directory directory) {
        return layout.hostedBy(broker).stream()
                .filter(partition -> layout.size(partition) > 0 && space.home(partition, broker) == directory)
                .sorted(Comparator.comparingLong(partition -> -layout.size(partition)))
                .toList();
    }
}
