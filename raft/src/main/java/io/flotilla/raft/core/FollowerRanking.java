package io.flotilla.raft.core;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which of two brokers has lately acknowledged first. The groups that share a ranking await the same followers, so a request for many
 * partitions costs one frame and one follower's sync. A group that was idle also learns here that its follower has become slow.
 *
 * <p>The choice affects only timing: every follower gets every entry, and every acknowledgement counts. Not thread-safe.
 */
@NullMarked
public final class FollowerRanking {
    /** One late acknowledgement does not change the order, and a few in a row do. */
    private static final int MAX_LEAD = 2;

    private static final int TICKS_PER_RACE = 25;

    /** The late group may have closed. If the stall goes on, the next late commit reports it again. */
    private static final int MAX_STALLED_TICKS = 50;

    /** By one node and then another: its wins against that one, less its losses. Never 0. */
    private final Map<Integer, Map<Integer, Integer>> leads = new HashMap<>();

    private int ticksSinceRace;

    /** Whether the replica that made a commit late still lacks its entry; null if there is none. */
    private @Nullable BooleanSupplier stall;

    private int stalledTicks;

    /** Counts the time until the next entry that all followers sync at once. Without such races, a loser could never win again. */
    public void tick() {
        ticksSinceRace = Math.min(TICKS_PER_RACE, ticksSinceRace + 1);
        if (stall != null && ++stalledTicks > MAX_STALLED_TICKS) {
            stall = null;
        }
    }

    /** Has new entries await every follower while a replica stalls. An earlier stall that still lasts takes precedence. */
    void awaitAllWhile(BooleanSupplier isStalled) {
        if (!isStalled()) {
            stall = isStalled;
            stalledTicks = 0;
        }
    }

    private boolean isStalled() {
        if (stall != null && !stall.getAsBoolean()) {
            stall = null;
        }
        return stall != null;
    }

    /** The voters that hold a newly committed index have beaten the awaited ones that do not. */
    void record(Progress[] peers, long commitIndex) {
        for (Progress loser : peers) {
            if (loser.isVoter() && loser.isUp() && loser.isAwaited() && loser.matchIndex() < commitIndex) {
                for (Progress winner : peers) {
                    if (winner.isVoter() && winner.matchIndex() >= commitIndex) {
                        add(winner, loser, 1);
                        add(loser, winner, -1);
                    }
                }
            }
        }
    }

    private void add(Progress one, Progress other, int win) {
        leads.computeIfAbsent(one.node, node -> new HashMap<>()).merge(other.node, win, FollowerRanking::addWin);
    }

    private static int addWin(int lead, int win) {
        return lead + win == 0 ? win : Math.max(-MAX_LEAD, Math.min(MAX_LEAD, lead + win));
    }

    /** Chooses the followers that the entry after {@code lastIndex} awaits. Only one that holds the whole log replaces another. */
    void choose(Progress[] peers, long lastIndex) {
        if (isStalled()) {
            for (Progress peer : peers) {
                peer.setAwaited(true);
            }
            return;
        }
        boolean race = ticksSinceRace == TICKS_PER_RACE;
        for (Progress spare : peers) {
            if (spare.isAwaited() || spare.matchIndex() < lastIndex || !spare.isCaughtUp(lastIndex)) {
                continue;
            }
            if (race) {
                ticksSinceRace = 0;
                spare.setAwaited(true);
            } else {
                replaceSlower(peers, spare);
            }
        }
    }

    private void replaceSlower(Progress[] peers, Progress spare) {
        for (Progress peer : peers) {
            if (peer.isAwaited() && peer.isVoter() && (!peer.isUp() || isFaster(spare, peer))) {
                peer.setAwaited(false);
                spare.setAwaited(true);
                return;
            }
        }
    }

    private boolean isFaster(Progress one, Progress other) {
        return leads.getOrDefault(one.node, Map.of()).getOrDefault(other.node, 0) > 0;
    }
}
