package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.time;

import io.flotilla.client.explain.group.Conditions.OpenTransaction;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds partitions in which a group stands still. Standing still for a few seconds proves nothing, so each rule needs more evidence. */
final class Stalls {
    /** Consumers that commit every 30 s are common. */
    private static final long MIN_SILENCE_MS = 40_000;

    /** Kafka Connect commits every 60 s. */
    private static final long UNKNOWN_PACE_SILENCE_MS = 75_000;

    private final @Nullable GroupHistory history;
    private final List<Track> tracks;

    /** The members that advance in a partition where they are behind. They work through a backlog, one partition after another. */
    private final Set<String> busy = new HashSet<>();

    /** The members that read new records. */
    private final Set<String> current = new HashSet<>();

    private final boolean othersCommitOften;

    /** @param tracks those that the group reads, except where a transaction holds it */
    Stalls(Samples.Sample last, List<Track> tracks) {
        this.history = last.history();
        this.tracks = tracks;
        for (Track track : tracks) {
            if (track.advances() > 0 || (track.advancesRarely() && track.wasBehindAtCommit())) {
                (track.readsNewRecords() ? current : busy).add(track.memberId());
            }
        }
        this.othersCommitOften = tracks.stream().anyMatch(track -> track.readsNewRecords() && track.advances() > 1);
    }

    /** Returns the stuck partitions, the oldest record first. */
    List<Track> stuck() {
        return tracks.stream()
                .filter(track -> track.standsStill() && !track.advancesRarely() && !busy.contains(track.memberId()))
                .filter(track -> isPassedOver(track) || repeatsOffset(track) || isOverdue(track))
                .sorted(Comparator.comparingLong(Track::ageMs).reversed())
                .toList();
    }

    /** Whether the group commits newer records elsewhere. Another member may just have less to do, so that takes longer to count. */
    private boolean isPassedOver(Track track) {
        return current.contains(track.memberId()) || (othersCommitOften && track.ageMs() >= MIN_SILENCE_MS);
    }

    /** Whether it committed the same offset when the record had been there for some seconds. */
    private boolean repeatsOffset(Track track) {
        return track.last().commit().timeMs() > track.first().commit().timeMs()
                && track.last().silentMs() < track.spanMs() / 2;
    }

    /** Whether the record has waited for much longer than the group takes from one commit to the next. */
    private boolean isOverdue(Track track) {
        if (history == null) {
            return track.ageMs() >= Track.MAX_MEMBER_SILENCE_MS;
        }
        long assignedMs = history.last().map(GroupHistory.Rebalance::timeMs).orElse(history.watchedSinceMs());
        long silentMs =
                history.nowMs() - Math.max(assignedMs, track.last().commit().timeMs());
        long intervalMs = history.commitIntervalMs();
        long allowedMs = intervalMs == 0
                ? UNKNOWN_PACE_SILENCE_MS
                : Math.min(Track.MAX_MEMBER_SILENCE_MS, Math.max(MIN_SILENCE_MS, 2 * intervalMs + Samples.WINDOW_MS));
        return Math.min(track.ageMs(), silentMs) >= allowedMs;
    }

    /** Describes the first of these partitions. A broker sees only commits, so it can neither be sure nor name a record to skip. */
    Cause cause(List<Track> stuck) {
        Track track = stuck.get(0);
        Optional<Group.Member> member = track.member();
        CauseBuilder cause = new CauseBuilder(Kind.STUCK)
                .say("%s may be stuck: %s%s."
                        .formatted(
                                track.partition(),
                                standstill(track),
                                current.isEmpty() ? "" : ", while other partitions advance"));
        member.ifPresent(reader -> cause.say(reader.name() + " reads it."));
        if (stuck.size() > 1) {
            cause.say("The same goes for " + Amounts.count(stuck.size() - 1, "more partition") + ".");
        }
        return cause.say("A healthy consumer that commits rarely, per file or never looks the same.")
                .seeLog(track)
                .partition(track.partition())
                .detail("offset", track.earliestPending())
                .detail("ageMs", track.last().progress().ageMs())
                .detail("member", member.map(Group.Member::id).orElse(null))
                .detail("client", member.map(Group.Member::clientId).orElse(null))
                .build();
    }

    static String standstill(Track track) {
        return track.last().progress().offset() == null
                ? "the group has committed nothing there"
                : "the group has committed nothing past offset " + track.position();
    }

    /** Whether it is a young transaction of the group's own Kafka Streams application, whose next task waits for it by design. */
    static boolean isRoutine(OpenTransaction transaction, Group group) {
        String id = transaction.id();
        Long ageMs = transaction.ageMs();
        return id != null
                && ageMs != null
                && ageMs < UNKNOWN_PACE_SILENCE_MS
                && id.matches(Pattern.quote(group.id()) + "-[0-9a-f-]{36}-\\d+");
    }

    static Cause cause(OpenTransaction transaction) {
        String id = transaction.id();
        Long ageMs = transaction.ageMs();
        CauseBuilder cause = new CauseBuilder(Kind.OPEN_TRANSACTION)
                .say("%s holds %s at offset %d%s."
                        .formatted(
                                id == null ? "An open transaction" : "The open transaction of " + id,
                                transaction.partition(),
                                transaction.offset(),
                                ageMs == null ? "" : ", and is " + time(ageMs) + " old"))
                .say("Consumers with read_committed wait there until it ends.");
        if (id == null) {
            cause.say("Its transactional id is unknown, or you may not describe it.")
                    .step(
                            "Have an operator run",
                            "partition explain",
                            transaction.partition().toString());
        } else {
            cause.step("See the transaction", "transaction describe", id);
        }
        return cause.partition(transaction.partition())
                .detail("offset", transaction.offset())
                .detail("transactionalId", id)
                .detail("ageMs", ageMs)
                .build();
    }
}
