package io.flotilla.broker.group;

import io.flotilla.broker.group.classic.GroupState;

/** A group in a list, with Kafka's names of its type and state. The protocol type is empty for a classic group that never had members. */
public record ListedGroup(String groupId, String type, String protocolType, String state) {
    /** The name of the type that uses JoinGroup and SyncGroup. */
    public static final String CLASSIC = "classic";

    /** Lists a classic group. */
    public ListedGroup(String groupId, String protocolType, GroupState state) {
        this(groupId, CLASSIC, protocolType, state.label());
    }
}
