package io.flotilla.broker.group.consumer;

import static io.flotilla.broker.coordinator.CoordinatorException.require;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.group.assignor.Assignor;
import io.flotilla.broker.group.membership.StaticMembers;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The checks of a heartbeat that need no group. */
final class HeartbeatChecks {
    /** The epoch with which a member leaves. */
    static final int LEAVING = -1;

    /** The epoch of a static member that has stopped and keeps its partitions until its session ends. */
    static final int AWAY = StaticMembers.AWAY;

    private HeartbeatChecks() {}

    /** Throws {@link CoordinatorException} with INVALID_REQUEST or UNSUPPORTED_ASSIGNOR. */
    static void check(ConsumerGroupHeartbeatRequest request, String memberId, List<Assignor> assignors) {
        requireText("MemberId", memberId);
        requireText("GroupId", request.groupId());
        requireText("InstanceId", request.instanceId());
        requireText("RackId", request.rackId());
        int epoch = request.memberEpoch();
        require(epoch >= AWAY, "MemberEpoch is invalid.");
        require(epoch != AWAY || request.instanceId() != null, "InstanceId can't be null.");
        if (epoch == 0) {
            require(request.rebalanceTimeoutMs() != -1, "RebalanceTimeoutMs must be provided in first request.");
            require(
                    request.topicPartitions() != null
                            && request.topicPartitions().isEmpty(),
                    "TopicPartitions must be empty when (re-)joining.");
            require(
                    hasSubscription(request),
                    "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
        }
        if (request.serverAssignor() != null) {
            List<String> titles = assignors.stream().map(Assignor::title).toList();
            if (!titles.contains(request.serverAssignor())) {
                throw new CoordinatorException(
                        ErrorCode.UNSUPPORTED_ASSIGNOR,
                        "ServerAssignor " + request.serverAssignor() + " is not supported. Supported assignors: "
                                + String.join(", ", titles) + ".");
            }
        }
    }

    /** Returns whether the request has all fields. A member sends such a one when it may have missed a response. */
    static boolean isFull(ConsumerGroupHeartbeatRequest request) {
        return request.rebalanceTimeoutMs() != -1 && hasSubscription(request) && request.topicPartitions() != null;
    }

    private static boolean hasSubscription(ConsumerGroupHeartbeatRequest request) {
        return request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null;
    }

    private static void requireText(String field, @Nullable String value) {
        require(value == null || !value.isBlank(), field + " can't be empty.");
    }
}
