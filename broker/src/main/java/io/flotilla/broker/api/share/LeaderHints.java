package io.flotilla.broker.api.share;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Collects the leaders that one response names, with their addresses (KIP-951). Not thread-safe. */
final class LeaderHints {
    private final Partitions partitions;
    private final String listener;
    private final Map<Integer, BrokerInfo> named = new TreeMap<>();

    LeaderHints(Partitions partitions, String listener) {
        this.partitions = partitions;
        this.listener = listener;
    }

    /** Builds a partition's hint from the leader's id and epoch, which are 0 unless the error asks for a leader, and -1 if none is known. */
    <T> T leader(PartitionId id, ErrorCode error, BiFunction<Integer, Integer, T> hint) {
        if (error != ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            return hint.apply(0, 0);
        }
        Leader leader = partitions.leader(id);
        BrokerInfo broker = leader == null ? null : partitions.broker(leader.brokerId());
        if (leader == null || broker == null || broker.address(listener) == null) {
            return hint.apply(-1, -1);
        }
        named.put(broker.id(), broker);
        return hint.apply(broker.id(), leader.term());
    }

    <T> List<T> endpoints(BiFunction<BrokerInfo, HostPort, T> endpoint) {
        return named.values().stream()
                .map(broker -> endpoint.apply(broker, broker.address(listener)))
                .toList();
    }
}
