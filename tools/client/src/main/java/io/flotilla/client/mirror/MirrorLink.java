package io.flotilla.client.mirror;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.DescribeMirrorsResponse.Group;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import io.flotilla.wire.message.DescribeMirrorsResponse.Notice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A link with its mirror topics, merged from all brokers' reports. Immutable.
 *
 * @param deleted a deleted link is still reported while it has mirror topics
 * @param bytesPerSecond each broker's limit; null if there is none
 * @param followed whether a trial is on, in which {@code mirror return --follow} must keep the source up to date
 * @param coordinated whether the broker that follows the source's topics, groups and ACLs has reported the next five components
 * @param problem why that broker cannot follow them, and what to do
 * @param lastSyncMs when it last did, in milliseconds since 1970
 * @param notices its {@link #waits} and {@link #omissions}
 * @param hazards what can give an application a wrong result
 * @param topics by name
 * @param groups by id, those that a failover rewinds or cannot rewind; see {@link Mirrors#statusWithGroups}
 */
public record MirrorLink(
        String name,
        String sourceClusterId,
        String topicPattern,
        @Nullable String groupPattern,
        boolean acls,
        @Nullable Long bytesPerSecond,
        boolean paused,
        boolean deleted,
        boolean followed,
        boolean coordinated,
        @Nullable String problem,
        @Nullable Long lastSyncMs,
        int copiedGroups,
        List<Notice> notices,
        List<Hazard> hazards,
        List<MirrorTopic> topics,
        List<Group> groups) {
    private static final String RETURN_BEHIND = "return_behind";
    private static final String NO_LEADER = "no leader has reported; `flotilla partition explain TOPIC-N` says why";

    /** Partitions that are in the same trouble. */
    public record Trouble(MirrorState state, String text, List<TopicPartition> partitions) {}

    /** Returns {@code active}, {@code paused}, {@code deleted}, {@code failing} or {@code unknown}. */
    public String state() {
        if (deleted || paused) {
            return deleted ? "deleted" : "paused";
        }
        if (!coordinated) {
            return "unknown";
        }
        return problem == null ? "active" : "failing";
    }

    public Stream<MirrorPartition> partitions() {
        return topics.stream().flatMap(topic -> topic.partitions().stream());
    }

    /** Returns the partitions that are stopped, unknown or without their source, grouped by the reason. */
    public List<Trouble> troubles() {
        Map<String, Trouble> byText = new LinkedHashMap<>();
        partitions()
                .filter(partition -> partition.state().compareTo(MirrorState.SOURCE_UNAVAILABLE) <= 0)
                .sorted(Comparator.comparing(MirrorPartition::state))
                .forEach(partition -> byText.computeIfAbsent(
                                reason(partition), text -> new Trouble(partition.state(), text, new ArrayList<>()))
                        .partitions()
                        .add(partition.id()));
        return List.copyOf(byText.values());
    }

    private static String reason(MirrorPartition partition) {
        String problem = partition.state() == MirrorState.UNKNOWN ? NO_LEADER : partition.problem();
        return partition.state().label()
                + (partition.cause() == null ? "" : " (" + partition.cause() + ")")
                + (problem == null ? "" : ": " + problem);
    }

    /** Returns what each armed promotion waits for. */
    public List<Notice> waits() {
        return notices.stream().filter(MirrorLink::isWait).toList();
    }

    /** Returns what the link does not copy. */
    public List<Notice> omissions() {
        return notices.stream().filter(notice -> !isWait(notice)).toList();
    }

    /** Returns the {@link #omissions} of whole topics. */
    public List<Notice> topicsWithoutMirror() {
        Set<String> mirrors = topics.stream().map(MirrorTopic::name).collect(Collectors.toSet());
        return notices.stream()
                .filter(notice -> notice.kind().equals("topic") && !mirrors.contains(notice.name()))
                .toList();
    }

    /** Returns why the source is not up to date during a trial. */
    public Optional<String> returnProblem() {
        return hazards.stream()
                .filter(hazard -> hazard.kind().equals(RETURN_BEHIND))
                .map(Hazard::message)
                .findFirst();
    }

    /** Returns a sentence about the way back; empty without a trial. */
    public Optional<String> trial() {
        if (!followed) {
            return Optional.empty();
        }
        return returnProblem()
                .map(why -> why + ". If you stay here, run `flotilla mirror end-trial " + name + "`")
                .or(() -> Optional.of(
                        coordinated
                                ? "`mirror return --follow` keeps Kafka up to date"
                                : "the metadata leader has not said whether Kafka is up to date"));
    }

    /** Returns the messages of the hazards, without those that {@link #omissions} and {@link #trial} tell. */
    public List<String> warnings() {
        return hazards.stream()
                .filter(hazard ->
                        !Set.of("late_records", "waiting_topic", RETURN_BEHIND).contains(hazard.kind()))
                .map(Hazard::message)
                .toList();
    }

    /** Returns the groups that have worked on both clusters, and so fail a promotion of these topics. */
    public List<Hazard> splitGroups(List<String> promoted) {
        Set<String> affected = new HashSet<>(promoted);
        // The brokers treat all draining topics as one promotion.
        topics.stream()
                .filter(topic -> topic.stage() == MirrorStage.DRAINING)
                .forEach(topic -> affected.add(topic.name()));
        return splitGroupsIn(affected);
    }

    /** Returns the groups that have worked on both clusters, and need one of these topics. */
    public List<Hazard> splitGroupsIn(Collection<String> names) {
        return hazardsFor("split_group", Set.copyOf(names));
    }

    /** Returns the Streams groups that lack state topics, and need one of these topics whose promotion has not begun. */
    public List<Hazard> groupsWithoutState(List<String> promoted) {
        Set<String> affected = new HashSet<>(promoted);
        topics.stream()
                .filter(topic -> topic.stage() != MirrorStage.MIRRORING)
                .forEach(topic -> affected.remove(topic.name()));
        return hazardsFor("missing_state", affected);
    }

    /** Returns the groups that would get no position in one of these topics. */
    public List<Hazard> groupsLeftBehind(List<String> promoted) {
        return hazardsFor("missing_groups", Set.copyOf(promoted));
    }

    /**
     * Whether {@link #groupsLeftBehind} may lack groups: a new metadata leader knows none until it has read the source, and a paused link
     * does not look for those that its pattern leaves out.
     */
    public boolean mayLeaveUnknownGroups() {
        return !deleted && (lastSyncMs == null || (paused && !".*".equals(groupPattern)));
    }

    private List<Hazard> hazardsFor(String kind, Set<String> affected) {
        return hazards.stream()
                .filter(hazard ->
                        hazard.kind().equals(kind) && hazard.topics().stream().anyMatch(affected::contains))
                .toList();
    }

    private static boolean isWait(Notice notice) {
        return notice.kind().equals("promotion");
    }

    /** Returns the same link with only these topics. */
    public MirrorLink only(List<String> names) {
        Set<String> wanted = Set.copyOf(names);
        return new MirrorLink(
                name,
                sourceClusterId,
                topicPattern,
                groupPattern,
                acls,
                bytesPerSecond,
                paused,
                deleted,
                followed,
                coordinated,
                problem,
                lastSyncMs,
                copiedGroups,
                notices,
                hazards,
                topics.stream().filter(topic -> wanted.contains(topic.name())).toList(),
                groups);
    }
}
