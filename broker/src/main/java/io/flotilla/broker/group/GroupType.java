package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.classic.ClassicProtocol;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The groups of one type other than classic in one partition of {@code __consumer_offsets}. {@link GroupMachine} keeps the name space of
 * group ids and all offsets, and asks the type about the groups that it {@link #contains}. Runs on the partition's loop.
 */
@NullMarked
public interface GroupType {
    /** Returns Kafka's name of the type in lower case. It is also the protocol type that ListGroups shows. */
    String name();

    /** Returns whether records with this key prefix belong to this type. */
    boolean stores(short recordType);

    /** Stores a record by its key, or removes it if {@code value} is null. Compaction may have dropped any earlier record. */
    void replay(short recordType, ByteBuf key, @Nullable ByteBuf value);

    /** Starts the timers, once the log is replayed. */
    void loaded();

    Collection<String> groupIds();

    boolean contains(String groupId);

    /** Returns Kafka's name of the group's state, such as {@code Stable}. */
    String state(String groupId);

    boolean hasMembers(String groupId);

    /** Returns whether a mirror link created the group, and it has had neither a member nor a seek since. */
    default boolean isCopy(String groupId) {
        return false;
    }

    /** Returns when the assignment last changed, as it does when the last member leaves, in milliseconds since the epoch; 0 if unknown. */
    long assignedAt(String groupId);

    /** Returns the tombstones that remove the group, apart from its offsets. */
    List<MachineRecord> tombstones(String groupId);

    /** Deletes a group without members for DeleteGroups. The machine adds the tombstones of its offsets. */
    default Outcome<ErrorCode> delete(String groupId) {
        return Outcome.ofMany(tombstones(groupId), ErrorCode.NONE);
    }

    /**
     * Returns whether such groups commit offsets. Those that do expire with their last offset, and trade their id with classic groups
     * while empty. The others have none, and refuse changes with GROUP_ID_NOT_FOUND.
     */
    boolean commitsOffsets();

    /** Returns why the group refuses a commit, or NONE. */
    ErrorCode checkCommit(CommitCommand command, boolean transactional);

    /** Returns why a member may not fetch offsets, or NONE. Not called for requests that name no member. */
    ErrorCode checkFetch(String groupId, String memberId, int memberEpoch);

    /** Returns the topics that the members read. Their offsets neither expire nor can be deleted. */
    Set<String> subscribedTopics(String groupId);

    /** Returns whether a member holds a partition and fetches its offset. Not needed for members that always commit. */
    default boolean isAssigned(String groupId, PartitionId partition) {
        return false;
    }

    /** Returns whether the broker knows that the group starts at the end of a partition with older records. */
    default boolean resetsToEnd(String groupId) {
        return false;
    }

    /** Returns whether a pause stops the members of such groups. */
    default boolean canPause() {
        return false;
    }

    /** Returns the ids of the members that a pause waits for, because they hold partitions. */
    default List<String> busyMembers(String groupId) {
        return List.of();
    }

    /** Returns whether a member commits in an epoch in which a pause may have taken all its partitions. */
    default boolean commitsInPause(CommitCommand command) {
        return false;
    }

    /** Returns what serves classic members in groups of this type; null if they cannot join. */
    default @Nullable ClassicProtocol classicMembers() {
        return null;
    }

    /** Reacts to deleted topics, given by name and id. A machine that is loading misses this call. */
    default void topicsDeleted(Map<String, UUID> topics) {}
}
