package io.flotilla.sim.workloads.groups;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Ownership;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What one member of a group commits and asks for. */
final class GroupOffsets {
    private static final long TIMEOUT_MS = 3_000;
    private static final long BACKOFF_MS = 100;

    private final SimClient client;
    private final History history;
    private final Directory directory;
    private final String group;
    private final Map<Partition, Long> progress;
    private final Ownership ownership;
    private final GroupApplication application;
    private final Map<Partition, Owned> owned = new TreeMap<>();

    private int coordinator;
    private String memberId;
    private String instanceId;
    private int generation;

    /** A partition since the member last got it. */
    private static final class Owned {
        final Ownership.Holding holding;
        /** What the member has committed or found committed; until it knows, nothing is further. */
        long committed = Long.MAX_VALUE;

        boolean committing;

        Owned(Ownership.Holding holding) {
            this.holding = holding;
        }
    }

    GroupOffsets(SimClient client, Directory directory, GroupWorkload.Shared shared) {
        this.client = client;
        this.history = shared.history();
        this.directory = directory;
        this.group = shared.group();
        this.progress = shared.progress();
        this.ownership = shared.ownership();
        this.application = shared.application();
        history.add(new Event.JoinInvoked(group));
    }

    /** @param asInstance a static member's name, else null */
    void joined(int atCoordinator, String asMember, String asInstance, int inGeneration) {
        coordinator = atCoordinator;
        memberId = asMember;
        instanceId = asInstance;
        generation = inGeneration;
        application.joined(asMember, inGeneration);
    }

    /** Takes a partition that came in this epoch, and starts its reader where the group stopped. */
    void take(Partition partition, int epoch, PartitionReader reader) {
        if (ownership.epochsRise()) {
            history.add(new Event.Assigned(group, partition, epoch, client.name()));
        }
        Owned taken = new Owned(ownership.take(client.name(), partition, epoch));
        owned.put(partition, taken);
        application.taken(partition);
        fetch(taken, partition, reader);
    }

    void release(Partition partition) {
        ownership.release(owned.remove(partition).holding);
        application.released(partition);
    }

    private void fetch(Owned during, Partition partition, PartitionReader reader) {
        if (during != owned.get(partition)) {
            return;
        }
        if (directory.topicId(partition.topic()) == null) {
            directory.refresh(List.of(partition.topic()));
            client.after(BACKOFF_MS, () -> fetch(during, partition, reader));
            return;
        }
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId(group)
                        .topics(List.of(OffsetFetchRequest.GroupTopic.builder()
                                .name(partition.topic())
                                .topicId(directory.topicId(partition.topic()))
                                .partitionIndexes(List.of(partition.number()))
                                .build()))
                        .build()))
                .build();
        long since = history.mark();
        client.call(coordinator, request, OffsetFetchResponse.class, TIMEOUT_MS, response -> {
            long offset = offsetIn(response);
            if (offset == Long.MIN_VALUE) {
                client.after(BACKOFF_MS, () -> fetch(during, partition, reader));
                return;
            }
            history.add(new Event.CommitFetched(group, partition, offset, since));
            // It may come from a commit whose answer was lost: then there is nothing left to commit.
            progress.merge(partition, offset, Math::max);
            if (during == owned.get(partition)) {
                during.committed = offset;
                application.start(partition, offset, reader, () -> during == owned.get(partition));
            }
        });
    }

    /** The offset, or the least number when there was no good answer. */
    private static long offsetIn(OffsetFetchResponse response) {
        if (response == null || response.groups().get(0).errorCode() != ErrorCode.NONE.code()) {
            return Long.MIN_VALUE;
        }
        OffsetFetchResponse.GroupPartition answer =
                response.groups().get(0).topics().get(0).partitions().get(0);
        return answer.errorCode() == ErrorCode.NONE.code() ? answer.committedOffset() : Long.MIN_VALUE;
    }

    /**
     * Commits how far a partition was read, if that is further than before.
     *
     * @param failed told what the coordinator says against it, or that it does not answer
     */
    void commit(Partition partition, PartitionReader reader, Consumer<ErrorCode> failed) {
        long offset = reader.position();
        Owned during = owned.get(partition);
        if (offset <= during.committed || !reader.isRunning() || during.committing || !application.commits(partition)) {
            return;
        }
        during.committing = true;
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(group)
                .generationIdOrMemberEpoch(generation)
                .memberId(memberId)
                .groupInstanceId(instanceId)
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .name(partition.topic())
                        .topicId(directory.topicId(partition.topic()))
                        .partitions(List.of(OffsetCommitRequest.Partition.builder()
                                .partitionIndex(partition.number())
                                .committedOffset(offset)
                                .committedMetadata("")
                                .build()))
                        .build()))
                .build();
        history.add(new Event.CommitInvoked(group, partition, offset));
        long since = history.mark();
        long sent = ownership.now();
        client.call(coordinator, request, OffsetCommitResponse.class, TIMEOUT_MS, response -> {
            ErrorCode error = response == null
                    ? ErrorCode.REQUEST_TIMED_OUT
                    : ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode());
            if (error == ErrorCode.NONE) {
                history.add(new Event.CommitAcknowledged(group, partition, offset, since));
                ownership.committed(during.holding, sent);
                application.committed(partition);
                progress.merge(partition, offset, Math::max);
            }
            if (during == owned.get(partition)) {
                during.committing = false;
                if (error == ErrorCode.NONE) {
                    during.committed = offset;
                } else {
                    failed.accept(error);
                }
            }
        });
    }
}
