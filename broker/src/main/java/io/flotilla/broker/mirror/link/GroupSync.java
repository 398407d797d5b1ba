package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.broker.resume.SafeOffsets;
import io.flotilla.broker.resume.SafeProgress;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One round's work on groups. It sends all their offsets and starts. Each coordinator stores what changed for the groups that are not in use here, and
 * tells which groups have gone on at the source without that.
 */
final class GroupSync {

    private final Round round;
    private final MissingGroups missing;
    private final MirrorPartitions local;

    /** By mirror: why some offsets for it are missing. */
    private final Map<UUID, String> incomplete = new HashMap<>();

    /** The names of the mirrors that may open after this round. */
    private final Set<String> drained;

    /** By name, where the source's partitions of the promoted topics end. */
    private final Map<String, List<Long>> promotedEnds;

    private final Map<String, MirrorTopic> mirrors;

    /** The source's commits, each with its distance from the safe offset.  */
    private final Map<Place, SavedOffsets.Offset> rewinds = new HashMap<>();

    /** The safe states of the source's share groups.  */
    private final Map<Place, ShareState> safeStates = new HashMap<>();

    /** The groups whose progress the source did not tell; {@code *} stands for any. */
    private final Set<String> unread = new HashSet<>();

    /** By mirror and the source's starts: those to store. Most groups have the same. */
    private final Map<Map.Entry<UUID, StartRuns>, CopyGroupOffsetsRequest.Start> limitedStarts = new HashMap<>();

    private int copiedGroups;

    record Place(String group, UUID topicId, int partition) {}

    GroupSync(Round round, MirrorPartitions local, List<String> drained, Map<String, List<Long>> promotedEnds) {
        this.promotedEnds = promotedEnds;
        this.mirrors = round.mirrors();
        this.drained = Set.copyOf(drained);
        this.round = round;
        this.missing = new MissingGroups(round);
        this.local = local;
    }

    CompletableFuture<Void> run(
            GroupSettingSync settings, SafeOffsets safeOffsets, SafeProgress<Place, ShareState> safeQueues) {
        String pattern = round.link().groups();

        if (pattern == null) {
            return missing.report();
        }
        // A busy exactly-once group always has offsets pending, and only a promotion must wait for those.
        return SourceGroups.read(round.services(), round.link().name(), pattern, round.source(), !drained.isEmpty())
                .thenCompose(source -> readQueues(pattern, source)
                        .thenCompose(queues -> settings.run(
                                        round, pattern, source, id -> readsMirrors(id, source, queues))
                                .thenCompose(nothing -> findSafeOffsets(source, queues, safeOffsets, safeQueues))
                                .thenCompose(nothing -> copy(source))
                                .thenCompose(nothing -> new ShareGroupSync(
                                                round, local, drained, safeStates, incomplete::putIfAbsent, missing)
                                        .run(queues)))
                        .thenAccept(copied -> copiedGroups += copied))
                .thenCompose(nothing -> missing.report());
    }

    private boolean readsMirrors(String id, SourceGroups groups, SourceShareGroups queues) {
        return Stream.concat(
                        groups.topicsOf(id, round.source()).stream(),
                        queues.positions.getOrDefault(id, Map.of()).keySet().stream())
                .anyMatch(topic -> round.followed().containsKey(topic));
    }

    private CompletableFuture<SourceShareGroups> readQueues(String pattern, SourceGroups source) {
        return SourceShareGroups.read(
                        round.services(),
                        round.link().name(),
                        pattern,
                        round.followed().isEmpty() ? Map.of() : source.shareGroups)
                .thenApply(queues -> {
                    unread.addAll(source.failures.keySet());
                    unread.addAll(queues.failures.keySet());
                    return queues;
                });
    }

    /** Whether this round failed to read a group at the source. */
    boolean isUnread(String id) {
        return unread.contains("*") || unread.contains(id);
    }

    int copiedGroups() {
        return copiedGroups;
    }

    /** Returns why this round did not copy all offsets for a mirror; null if it did. */
    @Nullable
    String incomplete(UUID topicId) {
        return incomplete.get(topicId);
    }

    private CompletableFuture<Void> findSafeOffsets(
            SourceGroups source,
            SourceShareGroups queues,
            SafeOffsets safeOffsets,
            SafeProgress<Place, ShareState> safeQueues) {
        List<SavedOffsets.Offset> committed = new ArrayList<>();
        source.commits.forEach((id, commits) -> commits.forEach(commit -> {
            MirrorTopic mirror = round.followed().get(commit.topic());
            if (mirror != null && commit.stable()) {
                committed.add(new SavedOffsets.Offset(
                        id, mirror.topicId(), commit.partition(), commit.offset(), commit.metadata(), 0, ""));
            }
        }));
        Map<Place, ShareState> states = new HashMap<>();
        queues.positions.forEach((id, topics) ->
                topics.forEach((name, positions) -> positions.forEach((partition, position) -> {
                    MirrorTopic mirror = round.followed().get(name);
                    if (mirror != null && position.state().isStarted()) {
                        states.put(new Place(id, mirror.topicId(), partition), position.state());
                    }
                })));
        if (committed.isEmpty() && states.isEmpty()) {
            return Futures.done();
        }
        OutputSurvey survey = new OutputSurvey(round, local);
        return survey.run().thenAccept(uncopied -> {
            safeOffsets
                    .advance(committed, uncopied)
                    .forEach(each -> rewinds.put(new Place(each.group(), each.topicId(), each.partition()), each));
            safeStates.putAll(safeQueues.advance(states, uncopied));
            List<String> late = survey.partitionsOf(safeOffsets.overdue());
            if (!late.isEmpty()) {
                round.notices()
                        .add(
                                Notices.Kind.GROUP,
                                "*",
                                "their safe offsets wait for uncopied records or open transactions in "
                                        + GroupTopics.some(late) + ", so a failover repeats more with each commit");
            }
        });
    }

    private CompletableFuture<Void> copy(SourceGroups source) {
        source.failures.forEach((group, why) -> {
            round.notices().add(Notices.Kind.GROUP, group, why.getMessage());
            if (why.kind() != SourceException.Kind.UNAVAILABLE) {
                missing.add(group, round.followed().keySet(), why.getMessage());
            }
            round.followed().values().forEach(mirror -> incomplete.putIfAbsent(mirror.topicId(), why.getMessage()));
        });
        List<CopyGroupOffsetsRequest.Group> groups = Stream.concat(
                        source.commits.keySet().stream(), source.starts.keySet().stream())
                .distinct()
                .map(id -> positions(id, source))
                .filter(group -> !group.offsets().isEmpty()
                        || !group.promoted().isEmpty()
                        || !group.starts().isEmpty())
                .toList();
        GroupTopics topics = source.topics(round.source());
        return LocalGroups.send(round.services(), round.number(), groups).thenCompose(answers -> {
            answers.forEach(answer -> answered(answer.group(), answer.error()));
            source.commits.keySet().forEach(id -> MissingTopics.reportState(round, id, topics));
            return reportAhead(
                            answers.stream().filter(LocalGroups.Answer::ahead).toList(), source, topics)
                    .thenCompose(nothing -> missing.addUsedHere(answers))
                    .thenCompose(nothing -> reportMissing(topics));
        });
    }

    private CopyGroupOffsetsRequest.Group positions(String id, SourceGroups source) {
        List<SourceGroups.Commit> commits = source.commits.getOrDefault(id, List.of());
        List<CopyGroupOffsetsRequest.Start> starts = new ArrayList<>();
        source.starts.getOrDefault(id, Map.of()).forEach((topic, runs) -> {
            MirrorTopic mirror = round.followed().get(topic);
            if (mirror != null) {
                starts.add(
                        limitedStarts.computeIfAbsent(Map.entry(mirror.topicId(), runs), key -> limited(mirror, runs)));
            }
        });
        return CopyGroupOffsetsRequest.Group.builder()
                .groupId(id)
                .offsets(commits.stream()
                        .flatMap(commit -> limited(id, commit).stream())
                        .toList())
                .promoted(commits.stream()
                        .flatMap(commit -> inPromoted(commit).stream())
                        .toList())
                .active(source.isActive(id))
                .starts(starts)
                .build();
    }

    /** Keeps starts within the mirror, like offsets. Offset 0 is right whatever the partition holds. */
    private CopyGroupOffsetsRequest.Start limited(MirrorTopic mirror, StartRuns runs) {
        StartRuns limited = runs.moved(mirror.partitions(), (number, offset) -> {
            DescribeMirrorsResponse.Partition partition = local.partition(mirror.topicId(), number);
            if (partition != null && partition.state() != MirrorPartitions.STOPPED) {
                return Math.max(0, Math.min(offset, end(mirror, partition)));
            }
            if (offset > 0) {
                incomplete.putIfAbsent(mirror.topicId(), "partition " + number + " does not copy");
            }
            return 0;
        });
        return new CopyGroupOffsetsRequest.Start(mirror.topicId(), limited.packed());
    }

    /** Where the partition ends for its clients. A promotion releases what it holds. */
    private long end(MirrorTopic mirror, DescribeMirrorsResponse.Partition partition) {
        boolean opens = drained.contains(round.image().topic(mirror.topicId()).name());
        return partition.heldOffset() < 0 || opens ? partition.copiedOffset() : partition.heldOffset();
    }

    private Optional<CopyGroupOffsetsRequest.Position> inPromoted(SourceGroups.Commit commit) {
        List<Long> ends = promotedEnds.getOrDefault(commit.topic(), List.of());
        return Optional.ofNullable(mirrors.get(commit.topic()))
                .filter(mirror -> commit.stable() && commit.partition() >= 0 && commit.partition() < ends.size())
                .map(mirror -> new CopyGroupOffsetsRequest.Position(
                        mirror.topicId(), commit.partition(), Math.min(commit.offset(), ends.get(commit.partition()))));
    }

    /** Leaves out the groups whose offsets {@code mirror return} has committed. It claims them first, so claims that are read now cover them. */
    private CompletableFuture<Void> reportAhead(
            List<LocalGroups.Answer> ahead, SourceGroups source, GroupTopics topics) {
        if (ahead.isEmpty()) {
            return Futures.done();
        }
        return LateRecords.claims(round)
                .thenAccept(claims -> ahead.stream()
                        .filter(answer -> !isReturned(answer, source, claims))
                        .forEach(answer -> reportAhead(answer, topics)));
    }

    private boolean isReturned(LocalGroups.Answer answer, SourceGroups source, Map<String, Map<Integer, Long>> claims) {
        String id = answer.group().groupId();
        return answer.isUsedHere()
                && !source.isActive(id)
                && !answer.group().offsets().isEmpty()
                && source.commits.getOrDefault(id, List.of()).stream()
                        .filter(commit -> round.followed().containsKey(commit.topic()))
                        .allMatch(commit -> commit.offset()
                                <= claims.getOrDefault(commit.topic(), Map.of()).getOrDefault(commit.partition(), -1L));
    }

    private void reportAhead(LocalGroups.Answer answer, GroupTopics topics) {
        String id = answer.group().groupId();
        if (answer.isUsedHere()) {
            SortedMap<String, MirrorTopic> needed = new TreeMap<>();
            topics.neededBy(id).forEach(name -> needed.computeIfAbsent(name, mirrors::get));
            round.hazards().addSplitGroup(id, needed);
        } else {
            round.hazards()
                    .add(
                            Hazards.Kind.LATE_COMMITS,
                            id,
                            "group " + id
                                    + " has committed offsets of promoted topics at the source, where it gets no new records; move it here, where it repeats that work");
        }
    }

    private CompletableFuture<Void> reportMissing(GroupTopics topics) {
        MirrorLink link = round.link();
        return round.services()
                .matchingTopics(link.name(), link.topics(), round.source().names())
                .thenApply(matching ->
                        MissingTopics.describe(round.image(), link.name(), link.topics(), Set.copyOf(matching), topics))
                .thenAccept(missing ->
                        missing.ifPresent(message -> round.hazards().add(Hazards.Kind.MISSING_TOPICS, "*", message)));
    }

    /** An offset beyond the mirror's end would make a consumer reset its position. A later round brings it up. */
    private Optional<CopyGroupOffsetsRequest.Offset> limited(String group, SourceGroups.Commit commit) {
        MirrorTopic mirror = round.followed().get(commit.topic());
        if (mirror == null) {
            return Optional.empty();
        }
        DescribeMirrorsResponse.Partition partition = local.partition(mirror.topicId(), commit.partition());
        // After a divergence, the source's offsets name other records.
        if (!commit.stable() || partition == null || partition.state() == MirrorPartitions.STOPPED) {
            incomplete.putIfAbsent(
                    mirror.topicId(),
                    commit.stable()
                            ? "partition " + commit.partition() + " does not copy"
                            : "a transaction may still change those of group " + group);
            return Optional.empty();
        }
        SavedOffsets.Offset saved = rewinds.get(new Place(group, mirror.topicId(), commit.partition()));
        SafeOffset copied = new SafeOffset(commit.offset(), commit.metadata())
                .movedTo(Math.min(commit.offset(), end(mirror, partition)));
        return Optional.of(new CopyGroupOffsetsRequest.Offset(
                mirror.topicId(),
                commit.partition(),
                copied.offset(),
                copied.metadata(),
                drained.contains(commit.topic()),
                saved == null || saved.rewind() == 0 ? SafeOffset.SAME : saved.offset() - saved.rewind(),
                saved == null ? "" : saved.rewoundMetadata()));
    }

    /** A group that has only starts has made no progress, so it counts only if the copy must be retried. */
    private void answered(CopyGroupOffsetsRequest.Group group, ErrorCode error) {
        boolean hasOffsets = !group.offsets().isEmpty();
        if (error == ErrorCode.NONE) {
            copiedGroups += hasOffsets ? 1 : 0;
        } else if (error == ErrorCode.NON_EMPTY_GROUP) {
            if (hasOffsets) {
                round.notices()
                        .add(
                                Notices.Kind.GROUP,
                                group.groupId(),
                                "it has had a member or a commit in this cluster; delete the group here to copy its offsets again");
            }
        } else if (hasOffsets || !group.starts().isEmpty()) {
            String reason = "its coordinator here answered " + error + "; the link retries";
            round.notices().add(Notices.Kind.GROUP, group.groupId(), reason);
            Stream.concat(
                            group.offsets().stream().map(CopyGroupOffsetsRequest.Offset::topicId),
                            group.starts().stream().map(CopyGroupOffsetsRequest.Start::topicId))
                    .forEach(mirror -> incomplete.putIfAbsent(mirror, "group " + group.groupId() + ": " + reason));
        }
    }
}
