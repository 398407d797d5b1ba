package io.flotilla.raft.core;

import io.flotilla.raft.message.LogEndRequest;
import io.flotilla.raft.message.LogEndResponse;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Event;

/**
 * Makes a replica complete again that may lack entries it had acknowledged ({@link Trust#isIncomplete}). It takes part as any other,
 * but its vote alone says nothing about what is committed: see {@link Poll#record}.
 *
 * <p>The leader's log has everything that such an acknowledgement can have helped to commit: what was committed before its term
 * (Raft 5.4), and in its term what it has sent itself. So the replica asks where that log ends, and lacks nothing that counts once it
 * holds as much.
 */
final class Completion {
    private final Replica replica;
    private final Following following;

    /** Names the question of this life; an answer to an earlier life's may be too low. */
    private final long question;

    /** Where the log ended of the leader that answered last, and its term; 0 if none has. */
    private long end;

    private int endTerm;
    private int ticksSinceAsked;

    Completion(Replica replica, Following following, long question) {
        this.replica = replica;
        this.following = following;
        this.question = question;
    }

    /** True if something may be missing and there is a leader who has it. */
    boolean isPending() {
        return replica.trust().isIncomplete() && !replica.isLeader() && replica.hasLiveLeader();
    }

    void tick() {
        if (!isPending()) {
            return;
        }
        if (endTerm == replica.term()) {
            if (replica.rules.lacksNothing(following.heldIndex(), end)) {
                replica.on(Event.CAUGHT_UP);
            }
        } else if (ticksSinceAsked-- <= 0) {
            ticksSinceAsked = replica.options.electionTimeoutTicks() / 2;
            replica.send(replica.leaderId(), new LogEndRequest(replica.term(), question));
        }
    }

    /** As leader: tells where the log ends. */
    void onLogEndRequest(int from, LogEndRequest request) {
        if (replica.isLeader()) {
            replica.send(from, new LogEndResponse(replica.term(), request.number(), replica.log.lastIndex()));
        }
    }

    /** From the leader of this term. */
    void onLogEndResponse(LogEndResponse response) {
        if (replica.rules.isSameQuestion(response.number(), question)) {
            end = response.lastIndex();
            endTerm = response.term();
        }
    }
}
