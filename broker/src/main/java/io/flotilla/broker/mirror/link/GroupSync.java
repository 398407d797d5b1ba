package io.flotilla.broker.mirror.link;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.CopyGroupOffsetsResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One round's work on group offsets. It sends them all; each coordinator stores what changed, for the groups that are not in use here. */
final class GroupSync {
    private static final int GROUPS_PER_REQUEST = 100;

    private final Round round;
    private final MirrorPartitions local;

    /** By mirror: why some offsets for it are missing. */
    private final Map<UUID, String> incomplete = new HashMap<>();

    /** The names of the mirrors that may open after this round. */
    private final Set<String> drained;

    private int copiedGroups;

    GroupSync(Round round, MirrorPartitions local, List<String> drained) {
        this.drained = Set.copyOf(drained);
        this.round = round;
        this.local = local;
    }

    CompletableFuture<Void> run() {
        String pattern = round.link().groups();
        if (pattern == null || round.followed().isEmpty()) {
            return Futures.done();
        }
        return SourceGroups.read(round.services(), round.link().name(), pattern, round.source())
                .thenCompose(this::copy);
    }

    int copiedGroups() {
        return copiedGroups;
    }

    /** Returns why this round did not copy all offsets for a mirror; null if it did. */
    @Nullable
    String incomplete(UUID topicId) {
        return incomplete.get(topicId);
    }

    private CompletableFuture<Void> copy(SourceGroups source) {
        source.failures.forEach((group, why) -> {
            round.notices().add(Notices.Kind.GROUP, group, why.getMessage());
            round.followed().values().forEach(mirror -> incomplete.putIfAbsent(mirror.topicId(), why.getMessage()));
        });
        SortedMap<Integer, List<CopyGroupOffsetsRequest.Group>> byCoordinator = new TreeMap<>();
        source.commits.forEach((id, commits) -> {
            CopyGroupOffsetsRequest.Group group = new CopyGroupOffsetsRequest.Group(
                    id,
                    commits.stream()
                            .flatMap(commit -> limited(id, commit).stream())
                            .toList());
            if (!group.offsets().isEmpty()) {
                try {
                    byCoordinator
                            .computeIfAbsent(
                                    round.services().groups().coordinator(id).id(), first -> new ArrayList<>())
                            .add(group);
                } catch (CoordinatorException e) {
                    answered(group, e.error());
                }
            }
        });
        return Futures.each(
                        byCoordinator.entrySet(),
                        each -> Futures.inChunks(
                                each.getValue(), GROUPS_PER_REQUEST, chunk -> send(each.getKey(), chunk)))
                .thenRun(() -> {});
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
        return Optional.of(new CopyGroupOffsetsRequest.Offset(
                mirror.topicId(),
                commit.partition(),
                Math.min(commit.offset(), partition.copiedOffset()),
                commit.metadata(),
                drained.contains(commit.topic())));
    }

    private CompletableFuture<Void> send(int coordinator, List<CopyGroupOffsetsRequest.Group> groups) {
        return round.services()
                .ask(coordinator, CopyGroupOffsetsResponse.class, new CopyGroupOffsetsRequest(round.number(), groups))
                .thenAccept(response -> {
                    for (int i = 0; i < groups.size(); i++) {
                        answered(
                                groups.get(i),
                                response.isPresent()
                                        ? ErrorCode.of(
                                                response.get().groupErrors().get(i))
                                        : ErrorCode.COORDINATOR_NOT_AVAILABLE);
                    }
                });
    }

    private void answered(CopyGroupOffsetsRequest.Group group, ErrorCode error) {
        if (error == ErrorCode.NONE) {
            copiedGroups++;
        } else if (error == ErrorCode.NON_EMPTY_GROUP) {
            round.notices()
                    .add(
                            Notices.Kind.GROUP,
                            group.groupId(),
                            "it has had a member or a commit in this cluster; delete the group here to copy its offsets again");
        } else {
            String reason = "its coordinator here answered " + error + "; the link retries";
            round.notices().add(Notices.Kind.GROUP, group.groupId(), reason);
            group.offsets()
                    .forEach(offset ->
                            incomplete.putIfAbsent(offset.topicId(), "group " + group.groupId() + ": " + reason));
        }
    }
}
