package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.internaltopic.Recoveries.Check;
import io.flotilla.broker.internaltopic.Rewinds;
import io.flotilla.broker.internaltopic.Rewinds.Unchecked;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps share groups from counting new records as finished, once a recovery has reused their offsets. Lives on the coordinator's loop. */
@NullMarked
final class RecoveredStates implements Rewinds.Positions {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredStates.class);

    private final Function<String, Map<PartitionId, Snapshot>> groups;
    private final Recoveries recoveries;
    private final Clock clock;

    RecoveredStates(Function<String, Map<PartitionId, Snapshot>> groups, Recoveries recoveries, Clock clock) {
        this.groups = groups;
        this.recoveries = recoveries;
        this.clock = clock;
    }

    @Override
    public int count(String groupId) {
        return groups.apply(groupId).size();
    }

    @Override
    public List<Unchecked> unchecked(String groupId) {
        List<Unchecked> unchecked = new ArrayList<>();
        groups.apply(groupId).forEach((partition, stored) -> {
            Check check = recoveries.check(partition, stored.term(), stored.storedMs(), recoveries.term(partition));
            if (check != null) {
                unchecked.add(new Unchecked(check, end -> limit(groupId, stored, check, end)));
            }
        });
        return unchecked;
    }

    private Optional<MachineRecord> limit(String groupId, Snapshot stored, Check check, long end) {
        Snapshot next = stored.limitedTo(end, check.term());
        if (next.newest().equals(stored.newest()) && next.leaderEpoch() == stored.leaderEpoch()) {
            groups.apply(groupId)
                    .replace(
                            check.partition(),
                            stored.inTerm(PositionTerm.orLater(check.term().number())));
            return Optional.empty();
        }
        LOG.info(
                "Share group {} forgets its progress in partition {} from offset {} on, where the log continues after losing records",
                groupId,
                check.partition(),
                end);
        return Optional.of(
                new MachineRecord(ShareStateMachine.key(groupId, check.partition()), next.encode(clock.millis())));
    }
}
