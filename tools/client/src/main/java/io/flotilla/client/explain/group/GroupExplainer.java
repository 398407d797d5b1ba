package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.records;
import static io.flotilla.client.explain.group.CauseBuilder.time;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.explain.group.Conditions.OpenTransaction;
import io.flotilla.client.explain.group.Conditions.Throttle;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupType;
import io.flotilla.wire.message.RebalanceCause;
import io.flotilla.wire.text.Amounts;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Draws the conclusions from samples of a group, as a pure function. A wrong cause is worse than none, so weak evidence gives none. */
final class GroupExplainer {
    /** An election takes less. */
    private static final long MIN_LEADERLESS_MS = 4_000;

    private final Samples samples;
    private final Conditions conditions;
    private final Group group;
    private final @Nullable GroupHistory history;
    private final List<Cause> causes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private GroupExplainer(Samples samples, Conditions conditions) {
        this.samples = samples;
        this.conditions = conditions;
        this.group = samples.last().group();
        this.history = samples.last().history();
    }

    /** How the group fares, as the end of the verdict. */
    private record Outlook(String words, boolean isFinal) {
        static final Outlook WATCHING = new Outlook("is still being measured", false);
        static final Outlook KEEPS_UP = of("keeps up");

        static Outlook of(String words) {
            return new Outlook(words, true);
        }
    }

    static GroupExplanation explain(Samples samples, Conditions conditions) {
        return new GroupExplainer(samples, conditions).explain();
    }

    private GroupExplanation explain() {
        boolean awaitsElection = !conditions.leaderless().isEmpty() && !findLeaderless();
        Outlook outlook = conditions.paused() ? paused() : running();
        List<Cause> losses = conditions.losses().causes(group);
        causes.addAll(losses);
        if (!losses.isEmpty() && outlook.equals(Outlook.KEEPS_UP)) {
            outlook = Outlook.of("has lost records");
        }
        Optional<Cause> letters = QueueCauses.deadLetters(group.id(), conditions.queue());
        letters.ifPresent(causes::add);
        if (letters.isPresent() && outlook.equals(Outlook.KEEPS_UP)) {
            outlook = Outlook.of("has dead letters");
        }
        causes.sort(Comparator.comparing(Cause::kind));
        notes.addAll(group.lagNotes());
        notes.addAll(conditions.backlog().notes());
        notes.addAll(conditions.notes());
        if (history == null) {
            notes.add("The group's coordinator runs an older release, so its rebalances and commit times are unknown.");
        }
        return new GroupExplanation(
                verdict(outlook),
                outlook.words(),
                List.copyOf(causes),
                List.copyOf(notes),
                outlook.equals(Outlook.KEEPS_UP) && !awaitsElection,
                outlook.isFinal() && !awaitsElection);
    }

    private String verdict(Outlook outlook) {
        Long lag = group.lag();
        Long ageMs = group.ageMs();
        if (lag == null || lag == 0) {
            return group.id() + " " + outlook.words() + ".";
        }
        return "%s is %s%s%s behind, and %s."
                .formatted(
                        group.id(),
                        group.lacksLags() ? "at least " : "",
                        records(lag),
                        ageMs == null || ageMs < 1_000 ? "" : " and " + time(ageMs),
                        outlook.words());
    }

    private boolean findLeaderless() {
        Set<TopicPartition> unanswered = samples.all().get(0).group().partitions().stream()
                .filter(progress -> progress.end() == null)
                .map(Group.Progress::partition)
                .collect(Collectors.toSet());
        List<TopicPartition> lasting =
                conditions.leaderless().stream().filter(unanswered::contains).toList();
        if (lasting.isEmpty() || samples.spanMs() < MIN_LEADERLESS_MS) {
            return false;
        }
        TopicPartition first = lasting.get(0);
        CauseBuilder cause = new CauseBuilder(Kind.NO_LEADER).say(first + " has no leader, so nobody can read it.");
        if (lasting.size() > 1) {
            cause.say("The same goes for " + Amounts.count(lasting.size() - 1, "more partition") + ".");
        }
        causes.add(cause.step("See why", "partition explain", first.toString())
                .partition(first)
                .build());
        return true;
    }

    private Outlook paused() {
        Long pausedMs = history == null
                ? null
                : history.rebalances().stream()
                        .filter(each -> each.cause() == RebalanceCause.PAUSED || each.cause() == RebalanceCause.RESUMED)
                        .reduce((earlier, later) -> later)
                        .filter(last -> last.cause() == RebalanceCause.PAUSED)
                        .map(last -> Math.max(0, history.nowMs() - last.timeMs()))
                        .orElse(null);
        causes.add(new CauseBuilder(Kind.PAUSED)
                .say(
                        pausedMs == null
                                ? "An operator paused it; the coordinator does not know when."
                                : "An operator paused it " + time(pausedMs) + " ago.")
                .step("Resume it", "group resume", group.id())
                .detail("pausedMs", pausedMs)
                .build());
        return Outlook.of("is paused");
    }

    private Outlook running() {
        List<Track> tracks = samples.tracks();
        Optional<Churn> churn = Optional.ofNullable(history).flatMap(Churn::in);
        if (!group.members().isEmpty()) {
            return churn.isPresent() ? rebalancing(churn.get(), tracks) : reading(assigned(tracks));
        }
        Absence absence = new Absence(group, history);
        if (absence.stillCommits() || (history == null && tracks.stream().anyMatch(track -> track.advances() > 0))) {
            notes.add("It has no members but still commits, as consumers do that assign their own partitions.");
            return reading(tracks);
        }
        boolean waiting = tracks.stream().anyMatch(track -> track.lag() > 0);
        if (absence.isBetweenRuns() && (waiting || churn.isPresent())) {
            return new Outlook("is probably a job that waits for its next run", !waiting || samples.isComplete());
        }
        if (churn.isPresent() && !absence.outlasts(churn.get())) {
            return new Outlook(rebalancing(churn.get(), tracks).words(), samples.isComplete());
        }
        if (!waiting) {
            return caughtUp();
        }
        if (!samples.isComplete() && !absence.isAbandoned()) {
            return Outlook.WATCHING;
        }
        causes.add(absence.cause());
        churn.ifPresent(loop -> notes.add("Before that, it kept rebalancing. " + loop.why()));
        return Outlook.of("has stopped");
    }

    /** Leaves out the offsets of topics that the members no longer subscribe to. */
    private List<Track> assigned(List<Track> tracks) {
        Set<String> topics = tracks.stream()
                .filter(track -> track.member().isPresent())
                .map(track -> track.partition().topic())
                .collect(Collectors.toSet());
        if (topics.isEmpty()) {
            return tracks;
        }
        tracks.stream()
                .filter(track -> track.lag() > 0)
                .map(track -> track.partition().topic())
                .filter(topic -> !topics.contains(topic))
                .distinct()
                .forEach(this::noteOldOffsets);
        return tracks.stream()
                .filter(track -> topics.contains(track.partition().topic()))
                .toList();
    }

    private void noteOldOffsets(String topic) {
        notes.add("No member reads " + topic + ", but its old offsets count in the lag.");
        String how = group.type() == GroupType.SHARE ? "stop the members and run" : "run";
        CauseBuilder.command(
                        "group delete-offsets", group.id(), (topic.startsWith("-") ? "--topic=" : "--topic ") + topic)
                .ifPresent(command -> notes.add("To delete them, " + how + " `" + command + "`."));
    }

    private Outlook rebalancing(Churn churn, List<Track> tracks) {
        CauseBuilder cause = churn.cause();
        // A record that crashes its consumer causes both: the loop, and an offset that is older than the loop.
        Optional<Track> suspect = tracks.stream()
                .filter(track -> group.type() != GroupType.SHARE && track.advances() == 0)
                .filter(track -> track.ageMs() > 2 * churn.periodMs())
                .max(Comparator.comparingLong(Track::ageMs));
        suspect.ifPresent(
                track -> cause.say("Records wait in " + track.partition() + ": " + Stalls.standstill(track) + ".")
                        .seeLog(track));
        causes.add(cause.step("See the members", "group describe", group.id(), "--members")
                .build());
        return Outlook.of("keeps rebalancing");
    }

    private Outlook caughtUp() {
        if (!causes.isEmpty()) {
            return Outlook.of("cannot read all its partitions");
        }
        if (!group.readsPartitions()) {
            return Outlook.of("reads no partitions, and is stable");
        }
        if (group.lacksEnds()) {
            return Outlook.of("has partitions whose leaders did not answer");
        }
        if (group.partitions().isEmpty()) {
            return Outlook.of("has neither offsets nor assigned partitions");
        }
        return group.lacksLags() ? Outlook.of("has partitions whose lag is unknown") : Outlook.KEEPS_UP;
    }

    private Outlook reading(List<Track> tracks) {
        QueueCauses.blocked(group.id(), conditions.queue()).ifPresent(causes::add);
        List<Track> readable = tracks.stream().filter(this::hasReadyRecords).toList();
        if (readable.stream().allMatch(Track::keepsUp) && !mayWaitUnmeasured()) {
            return caughtUp();
        }
        if (!samples.isComplete()) {
            return Outlook.WATCHING;
        }
        conditions.transactions().stream()
                .filter(transaction -> !Stalls.isRoutine(transaction, group))
                .findFirst()
                .map(Stalls::cause)
                .ifPresent(causes::add);
        Set<TopicPartition> held = conditions.transactions().stream()
                .map(OpenTransaction::partition)
                .collect(Collectors.toSet());
        List<Track> free = new ArrayList<>(readable);
        free.removeIf(track -> held.contains(track.partition()));
        List<Track> unassigned = free.stream().filter(this::isUnassigned).toList();
        if (!unassigned.isEmpty()) {
            causes.add(unassigned(unassigned));
            free.removeIf(this::isUnassigned);
        }
        if (!conditions.throttles().isEmpty() && !free.stream().allMatch(Track::keepsUp)) {
            causes.add(throttled(conditions.throttles().get(0)));
        } else if (group.type() != GroupType.SHARE) {
            Stalls stalls = new Stalls(samples.last(), free);
            List<Track> stuck = stalls.stuck();
            if (!stuck.isEmpty()) {
                causes.add(stalls.cause(stuck));
                Set<TopicPartition> stalled =
                        stuck.stream().map(Track::partition).collect(Collectors.toSet());
                free.removeIf(track -> stalled.contains(track.partition()));
            }
        }
        Pace pace = new Pace(group, free);
        boolean stalled = causes.stream().anyMatch(cause -> cause.kind() != Kind.THROTTLED);
        if (causes.stream().noneMatch(cause -> cause.kind() == Kind.THROTTLED)) {
            causes.addAll(pace.causes(conditions.retentionMs()));
        }
        return outlook(pace, stalled, free);
    }

    private Outlook outlook(Pace pace, boolean stalled, List<Track> tracks) {
        if (!stalled && pace.catchesUpInMs().isPresent()) {
            return Outlook.of("catches up in about " + time(pace.catchesUpInMs().get()));
        }
        if (!causes.isEmpty()) {
            boolean unsure =
                    group.type() != GroupType.SHARE && causes.stream().allMatch(cause -> cause.kind() == Kind.STUCK);
            return Outlook.of(unsure ? "may be stuck" : "is not catching up");
        }
        if (tracks.stream().allMatch(Track::keepsUp)) {
            return caughtUp();
        }
        if (tracks.stream()
                .allMatch(track -> track.keepsUp() || (track.last().onSchedule() && !track.wasBehindAtCommit()))) {
            return Outlook.of("kept up until its last commit");
        }
        return Outlook.of("has not committed often enough to show its pace");
    }

    /** Without a commit, the lag is unknown. But a transaction at the log's start holds back every reader. */
    private boolean mayWaitUnmeasured() {
        return group.partitions().stream().anyMatch(progress -> progress.lag() == null && isHeldAtStart(progress));
    }

    static boolean isHeldAtStart(Group.Progress progress) {
        Long stable = progress.stable();
        return stable != null
                && progress.offset() == null
                && stable.equals(progress.start())
                && !stable.equals(progress.end());
    }

    /** A share group's lag includes the records that are in flight, or that wait for their delay. */
    private boolean hasReadyRecords(Track track) {
        return !Objects.equals(conditions.backlog().in(track.partition()).ready(), 0L);
    }

    /** Whether records waited in all samples, and none of the group's members had the partition. */
    private boolean isUnassigned(Track track) {
        return !group.members().isEmpty() && track.member().isEmpty() && track.standsStill();
    }

    private Cause unassigned(List<Track> tracks) {
        TopicPartition first = tracks.get(0).partition();
        CauseBuilder cause =
                new CauseBuilder(Kind.UNASSIGNED).say(first + " is assigned to no member, so nobody reads it.");
        if (tracks.size() > 1) {
            cause.say("The same goes for " + Amounts.count(tracks.size() - 1, "more partition") + ".");
        }
        return cause.say(whyUnassigned(first.topic()))
                .step("See the members", "group describe", group.id(), "--members")
                .partition(first)
                .build();
    }

    private String whyUnassigned(String topic) {
        if (!group.state().equals("Stable")) {
            return "The group is in state " + group.state() + ", and waits for a member to finish a rebalance.";
        }
        boolean readsTopic = group.partitions().stream()
                .anyMatch(each -> each.partition().topic().equals(topic)
                        && !each.members().isEmpty());
        if (!readsTopic) {
            return "No member has a partition of " + topic + ", so check their subscriptions and their rights.";
        }
        return group.type() == GroupType.CLASSIC
                ? "A classic group finds an added partition only when its leader refreshes its metadata, by default"
                        + " every 5 minutes (metadata.max.age.ms). Wait for that, or restart the members."
                        + " If the partition is older, their assignor leaves it out."
                : "The coordinator hands it out with a member's next heartbeat, once its last owner has given it up.";
    }

    private static Cause throttled(Throttle throttle) {
        return new CauseBuilder(Kind.THROTTLED)
                .say("The brokers throttle %s, because it exceeds the quota %s=%s of %s."
                        .formatted(
                                throttle.clientId(),
                                throttle.quota(),
                                BigDecimal.valueOf(throttle.value())
                                        .stripTrailingZeros()
                                        .toPlainString(),
                                throttle.entity()))
                .say("An operator can raise it.")
                .step("See the quotas", "quota", "list")
                .detail("client", throttle.clientId())
                .detail("quota", throttle.quota())
                .detail("entity", throttle.entity())
                .detail("value", Math.round(throttle.value()))
                .build();
    }
}
