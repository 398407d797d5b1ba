package io.flotilla.broker.group.consumer;

import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a member of a consumer group has said about itself.
 *
 * @param instanceId null unless the member is static
 * @param topics those it subscribes to by name, sorted
 * @param regex empty if it subscribes to no expression
 * @param assignor the one it prefers; null for any
 * @param classic null unless it uses the classic protocol
 */
record ConsumerMember(
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        Set<String> topics,
        String regex,
        int rebalanceTimeoutMs,
        @Nullable String assignor,
        @Nullable Classic classic) {
    /** A member before its first heartbeat. */
    static final ConsumerMember BLANK = new ConsumerMember(null, null, "", "", sorted(List.of()), "", -1, null, null);

    /** The fields of a classic member's JoinGroup; its best protocol comes first. */
    record Classic(int sessionTimeoutMs, List<Protocol> protocols) {
        boolean supports(String protocol) {
            return protocols.stream().anyMatch(each -> each.name().equals(protocol));
        }
    }

    static Set<String> sorted(Collection<String> topics) {
        return Collections.unmodifiableSet(new TreeSet<>(topics));
    }

    /** Returns the member after a heartbeat, which leaves out what has not changed. */
    ConsumerMember updated(ConsumerGroupHeartbeatRequest request, Caller caller) {
        return new ConsumerMember(
                request.instanceId() == null ? instanceId : request.instanceId(),
                request.rackId() == null ? rackId : request.rackId(),
                caller.clientId(),
                caller.clientHost(),
                request.subscribedTopicNames() == null ? topics : sorted(request.subscribedTopicNames()),
                Objects.requireNonNullElse(request.subscribedTopicRegex(), regex),
                request.rebalanceTimeoutMs() == -1 ? rebalanceTimeoutMs : request.rebalanceTimeoutMs(),
                request.serverAssignor() == null ? assignor : request.serverAssignor(),
                null);
    }
}
