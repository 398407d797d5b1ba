package io.flotilla.broker.controller;

import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.ClusterBrokerStateRecord;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Starts and ends the maintenance or decommission of a broker. The balancer then does the work. Made for one request. */
@NullMarked
final class BrokerStates {
    private final MetadataState state;

    BrokerStates(MetadataState state) {
        this.state = state;
    }

    Outcome<SetBrokerStateResponse> set(SetBrokerStateRequest request) {
        SetBrokerStateResponse.Builder response = SetBrokerStateResponse.builder()
                .previousState(state.balance.stateOf(request.brokerId()).code());
        try {
            List<MachineRecord> records = change(request);
            return new Outcome<>(request.validateOnly() ? List.of() : records, response.build());
        } catch (Refusal refusal) {
            return Outcome.read(response.errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build());
        }
    }

    private List<MachineRecord> change(SetBrokerStateRequest request) {
        int broker = request.brokerId();
        BrokerState wanted = parse(request.state());
        BrokerState current = state.balance.stateOf(broker);
        if (!state.brokers.containsKey(broker)) {
            throw new Refusal(
                    ErrorCode.BROKER_ID_NOT_REGISTERED,
                    "Broker %d is not registered; these are: %s".formatted(broker, state.brokers.keySet()));
        }
        if (wanted == current) {
            return List.of();
        }
        if (request.expectedState() >= 0 && parse(request.expectedState()) != current) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "The state of broker %d is %s, not %s"
                            .formatted(
                                    broker,
                                    current.label(),
                                    parse(request.expectedState()).label()));
        }
        if (wanted == BrokerState.DECOMMISSIONING) {
            checkRemaining(broker);
        } else if (wanted == BrokerState.MAINTENANCE && current == BrokerState.DECOMMISSIONING) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST, "Broker " + broker + " is being decommissioned; cancel that first");
        }
        return List.of(RecordType.encode(new ClusterBrokerStateRecord(broker, wanted.code())));
    }

    private static BrokerState parse(byte code) {
        return BrokerState.of(code)
                .orElseThrow(() -> new Refusal(
                        ErrorCode.INVALID_REQUEST,
                        "Broker state " + code + " is unknown; 0 is active, 1 maintenance, 2 decommissioning"));
    }

    /** Checks that the brokers that stay can hold every partition as safely as it is held now. */
    private void checkRemaining(int broker) {
        List<Integer> remaining = state.brokers.keySet().stream()
                .filter(other -> other != broker && !state.balance.isLeaving(other))
                .toList();
        long racks = racks(remaining);
        for (TopicInfo topic : state.topicsByName.values()) {
            for (List<Integer> replicas : topic.targets()) {
                if (replicas.size() > remaining.size()) {
                    throw tooFew(
                            broker,
                            "topic '%s' has %d replicas, and only the brokers %s would be left. Add a broker first, or lower the replication factor"
                                    .formatted(topic.name(), replicas.size(), remaining));
                }
                if (!rack(state, broker).isEmpty() && racks(replicas) > racks) {
                    throw tooFew(
                            broker,
                            "topic '%s' spans %d racks, and only %d would be left. Add a broker in its rack or a new one first"
                                    .formatted(topic.name(), racks(replicas), racks));
                }
            }
        }
        int voters = Math.min(BalanceChanges.MIN_VOTERS, state.metadataVoters.size());
        if (remaining.size() < voters) {
            throw tooFew(
                    broker,
                    "the cluster metadata needs %d %s, and only the brokers %s would be left. Add a broker first"
                            .formatted(voters, voters == 1 ? "voter" : "voters", remaining));
        }
    }

    /** A broker without a rack shares one with no other. */
    private long racks(Collection<Integer> brokers) {
        return brokers.stream()
                .map(id -> rack(state, id).isEmpty() ? id : rack(state, id))
                .distinct()
                .count();
    }

    /** The rack of a registered broker; empty if it has none. */
    static String rack(MetadataState state, int brokerId) {
        BrokerInfo broker = state.brokers.get(brokerId);
        return broker == null ? "" : Objects.requireNonNullElse(broker.rack(), "");
    }

    private static Refusal tooFew(int broker, String reason) {
        return new Refusal(
                ErrorCode.INVALID_REPLICA_ASSIGNMENT, "Broker " + broker + " cannot be decommissioned: " + reason);
    }
}
