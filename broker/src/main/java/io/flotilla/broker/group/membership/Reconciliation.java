package io.flotilla.broker.group.membership;

import io.flotilla.broker.metadata.MetadataImage;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Moves a member one step toward its target. It gets nothing new, and no new epoch, before it has given up what it loses. */
final class Reconciliation {
    private Reconciliation() {}

    static <G, M, T extends Comparable<T>> Progress<T> next(
            Roster<G, M, T> group, Heartbeat<T> heartbeat, GroupRules<G, M, T> rules, MetadataImage image) {
        String memberId = heartbeat.memberId();
        Progress<T> now = group.progress(memberId);
        Predicate<T> eligible = rules.eligible(group, group.requireMember(memberId), image);
        if (now.awaitsRevocation(heartbeat.owned())) {
            return now.keepingOnly(eligible);
        }
        Set<T> target = new TreeSet<>(group.target(memberId));
        target.removeIf(eligible.negate());
        int seenEpoch = heartbeat.epoch() > 0 ? heartbeat.epoch() : now.epoch();
        Progress<T> shrunk = new Progress<>(now.epoch(), seenEpoch, now.phase(), now.assigned(), new TreeMap<>())
                .keepingOnly(thing -> target.contains(thing)
                        || rules.replacement(thing, target).isPresent());
        if (rules.confirmsRevocation() && shrunk.awaitsRevocation(heartbeat.owned())) {
            return shrunk;
        }
        SortedMap<T, Integer> assigned = new TreeMap<>(shrunk.assigned());
        for (T thing : target) {
            if (!assigned.containsKey(thing) && !rules.isBlocked(group, memberId, thing)) {
                assigned.put(thing, group.targetEpoch());
            }
        }
        for (T held : shrunk.assigned().keySet()) {
            if (rules.replacement(held, target)
                    .filter(next -> assigned.get(next) != null)
                    .isPresent()) {
                assigned.remove(held);
            }
        }
        Progress.Phase phase = assigned.keySet().equals(target) ? Progress.Phase.STABLE : Progress.Phase.UNRELEASED;
        boolean unchanged =
                now.epoch() == group.targetEpoch() && now.phase() == phase && assigned.equals(now.assigned());
        return unchanged ? now : new Progress<>(group.targetEpoch(), seenEpoch, phase, assigned, new TreeMap<>());
    }
}
