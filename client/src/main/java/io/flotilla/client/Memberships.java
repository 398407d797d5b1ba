package io.flotilla.client;

import io.flotilla.client.Group.Member;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Asks one coordinator for the state and members of groups, with the request of their type. Each call is one attempt. */
@NullMarked
record Memberships(KafkaClient client, int coordinator) {
    /** What all types of groups have in common. */
    record Membership(String group, String state, String protocol, List<Member> members) {}

    /** Describes those of the groups that exist with this type. */
    List<Membership> describe(GroupType type, List<String> ids) {
        return type == GroupType.CLASSIC ? classic(ids) : List.of();
    }

    private List<Membership> classic(List<String> ids) {
        return client
                .call(coordinator, new DescribeGroupsRequest(ids, false), DescribeGroupsResponse.class)
                .groups()
                .stream()
                .filter(group -> exists(group.groupId(), group.errorCode(), group.errorMessage()))
                // Before version 6, this is how a broker describes a group that it does not have.
                .filter(group -> !group.groupState().equals("Dead"))
                .map(group -> new Membership(
                        group.groupId(),
                        group.groupState(),
                        group.protocolType(),
                        group.members().stream()
                                .map(member -> member(member, group.protocolType()))
                                .toList()))
                .toList();
    }

    private static Member member(DescribeGroupsResponse.Member member, String protocol) {
        List<TopicPartition> assignment = protocol.equals(ConsumerProtocol.TYPE)
                ? ConsumerProtocol.assignedPartitions(member.memberAssignment())
                : List.of();
        return new Member(
                member.memberId(), member.groupInstanceId(), member.clientId(), member.clientHost(), assignment);
    }

    /** UNSUPPORTED_VERSION means that the cluster has this type of group switched off. */
    private static boolean exists(String group, short code, @Nullable String message) {
        if (code == ErrorCode.GROUP_ID_NOT_FOUND.code() || code == ErrorCode.UNSUPPORTED_VERSION.code()) {
            return false;
        }
        ClientException.check(code, "describing group " + group, message);
        return true;
    }
}
