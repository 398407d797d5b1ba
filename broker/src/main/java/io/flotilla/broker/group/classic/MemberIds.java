package io.flotilla.broker.group.classic;

import java.util.UUID;

/**
 * The ids that members are given. They end in a UUID that says when (version 7), for a static member that was restarted while its group
 * rebalanced: should the coordinator fail before the group is stable, the next one only knows the member's former self, and has to
 * tell that from the present one.
 */
final class MemberIds {
    private static final int UUID_LENGTH = 36;
    private static final int TIME_SHIFT = 16;
    private static final long VERSION = 7L << 12;
    private static final long RANDOM_MASK = 0xFFF;

    private MemberIds() {}

    /**
     * A new id.
     *
     * @param prefix tells people who it is
     * @param former id of the member whose place is taken, or null; the new one is later by whatever clock
     */
    static String next(String prefix, String former, long nowMs, UUID random) {
        long time = former == null ? nowMs : Math.max(nowMs, time(former) + 1);
        long high = time << TIME_SHIFT | VERSION | random.getMostSignificantBits() & RANDOM_MASK;
        return prefix + "-" + new UUID(high, random.getLeastSignificantBits());
    }

    /** Whether an id was given after another one, as far as both say it. */
    static boolean isLater(String id, String other) {
        return time(other) >= 0 && time(id) > time(other);
    }

    /** When an id was given, in milliseconds since the epoch; -1 if it does not say. */
    private static long time(String id) {
        try {
            UUID uuid = UUID.fromString(id.substring(Math.max(0, id.length() - UUID_LENGTH)));
            return uuid.version() == 7 ? uuid.getMostSignificantBits() >>> TIME_SHIFT : -1;
        } catch (IllegalArgumentException e) {
            return -1;
        }
    }
}
