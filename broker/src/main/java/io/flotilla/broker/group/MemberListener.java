package io.flotilla.broker.group;

import org.jspecify.annotations.NullMarked;

/** Hears of the changes to the members of one coordinator's groups. Calls cost little, and come on the coordinator's loop. */
@NullMarked
public interface MemberListener {
    /** A consumer joins that was no member. */
    void memberJoined(String groupId);

    /** A member's session has timed out. Comes before the change that removes it. */
    void memberExpired(String groupId);

    /** The members, their subscriptions or their assignments may have changed. */
    void membersChanged(String groupId);
}
