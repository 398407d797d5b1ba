package io.flotilla.broker.group.history;

import io.flotilla.wire.message.RebalanceCause;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What starts a rebalance. Its texts are users' text of any length.
 *
 * @param reason the member's own (KIP-800), or the coordinator's if no member is the cause; may be empty
 */
public record Trigger(RebalanceCause cause, Member member, String reason) {
    /**
     * The member that causes a rebalance.
     *
     * @param joinedMs since the epoch; 0 if it joined under an earlier coordinator
     * @param pollIntervalMs its rebalance timeout; 0 if it has none
     */
    public record Member(String id, Client client, long joinedMs, int pollIntervalMs) {
        static final Member NONE = new Member("", new Client("", ""), 0, 0);
    }

    /** A client id, and the address that the client connects from. */
    public record Client(String id, String host) {}

    /** Returns a trigger that no member causes. */
    public static Trigger of(RebalanceCause cause, String reason) {
        return new Trigger(cause, Member.NONE, reason);
    }

    /** Returns the trigger for a member that leaves. Java's classic consumer names a missed poll interval in its reason. */
    public static Trigger left(Member member, @Nullable String reason) {
        String text = Objects.toString(reason, "");
        return new Trigger(
                text.contains("poll timeout") ? RebalanceCause.POLL_INTERVAL : RebalanceCause.LEFT, member, text);
    }

    /** Returns the text for a log line. Operators search for these words. */
    @Override
    public String toString() {
        String who = "member " + member.id();
        String what = switch (cause) {
            case JOINED -> who + " joins";
            case REJOINED -> who + " joins again";
            case SUBSCRIPTION -> who + " joins again with other topics";
            case LEFT -> "members left";
            case POLL_INTERVAL -> who + " missed its poll interval";
            case SESSION_EXPIRED -> who + " gave no sign of life for its session timeout";
            case TOPICS -> "topics changed";
            case PAUSED -> "paused";
            case RESUMED -> "resumed";
            case OTHER -> member.id().isEmpty() ? "" : who;
        };
        return what + (what.isEmpty() || reason.isEmpty() ? "" : ": ") + reason;
    }
}
