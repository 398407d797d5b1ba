package io.flotilla.broker.metadata;

import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.ClusterBrokerStateRecord;
import io.flotilla.wire.message.ClusterPinRecord;
import io.flotilla.wire.message.ClusterRebalanceRecord;
import io.flotilla.wire.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The balancer's part of the cluster metadata. Immutable.
 *
 * @param states of the brokers that are not active. A decommissioned broker keeps its entry until its id registers again.
 * @param pins by topic id, the partitions whose replicas a user chose
 * @param requested whether a rebalance that an operator asked for has not ended yet
 * @param copying whether moves of the balancer may be in progress
 */
@NullMarked
public record BalanceState(
        TreePMap<Integer, BrokerState> states,
        TreePMap<UUID, TreePSet<Integer>> pins,
        boolean requested,
        boolean copying) {
    static final BalanceState INITIAL = new BalanceState(TreePMap.empty(), TreePMap.empty(), false, false);

    public BrokerState stateOf(int brokerId) {
        return states.getOrDefault(brokerId, BrokerState.ACTIVE);
    }

    /** The words with which the cluster refuses a decommissioned broker, and by which that broker knows that it is done. */
    public static String decommissioned(int broker) {
        return "Broker " + broker
                + " has been decommissioned, and other brokers hold all its data. To add it again, start it with empty log.dirs";
    }

    /** Whether a broker is being decommissioned or, if it is not registered, has been. */
    public boolean isLeaving(int brokerId) {
        return stateOf(brokerId) == BrokerState.DECOMMISSIONING;
    }

    public boolean isPinned(UUID topicId, int partition) {
        return pins.getOrDefault(topicId, TreePSet.empty()).contains(partition);
    }

    BalanceState with(ClusterBrokerStateRecord record) {
        BrokerState state = BrokerState.of(record.state())
                .orElseThrow(() -> new IllegalStateException("metadata log: unknown broker state " + record.state()));
        return state == BrokerState.ACTIVE
                ? withoutBroker(record.brokerId())
                : new BalanceState(states.plus(record.brokerId(), state), pins, requested, copying);
    }

    BalanceState with(ClusterPinRecord record) {
        TreePSet<Integer> before = pins.getOrDefault(record.topicId(), TreePSet.empty());
        TreePSet<Integer> after =
                record.pinned() ? before.plusAll(record.partitions()) : before.minusAll(record.partitions());
        return after.isEmpty()
                ? withoutTopic(record.topicId())
                : new BalanceState(states, pins.plus(record.topicId(), after), requested, copying);
    }

    BalanceState with(ClusterRebalanceRecord record) {
        return new BalanceState(states, pins, record.requested(), record.copying());
    }

    BalanceState withoutBroker(int brokerId) {
        return new BalanceState(states.minus(brokerId), pins, requested, copying);
    }

    BalanceState withoutTopic(UUID topicId) {
        return new BalanceState(states, pins.minus(topicId), requested, copying);
    }

    /** The records that restore this state; none for the initial one, which earlier format versions have. */
    List<Message> toRecords() {
        List<Message> records = new ArrayList<>();
        states.forEach((broker, state) -> records.add(new ClusterBrokerStateRecord(broker, state.code())));
        pins.forEach((topic, partitions) -> records.add(new ClusterPinRecord(topic, List.copyOf(partitions), true)));
        if (requested || copying) {
            records.add(new ClusterRebalanceRecord(requested, copying));
        }
        return records;
    }
}
