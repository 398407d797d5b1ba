package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a backup's cut says of one topic. Immutable.
 *
 * @param cut null if the restore has none
 * @param covers whether the topic ends at it
 * @param partitions by number; the topic's other partitions are newer than the cut
 * @param isCompacted whether compaction may remove values that the topic had at the cut
 * @param chosen null unless the restore is to a time
 */
record TopicCut(
        @Nullable SavedCut cut,
        UUID topicId,
        boolean covers,
        List<SavedCut.Partition> partitions,
        boolean isCompacted,
        @Nullable ChosenCut chosen) {
    static final TopicCut NONE = new TopicCut(null, new UUID(0, 0), false, List.of(), false, null);

    private record Reader(String group, int partition) {}

    /**
     * Call it on the loop of the {@link StoreJobs}. Fails if restored topics of the backup are at another time.
     *
     * @param cutMs of a {@link ChosenCut}; 0 for the newest state
     */
    static CompletableFuture<TopicCut> read(
            StoreJob job,
            RecentOffsets recent,
            MetadataImage image,
            String clusterId,
            UUID topicId,
            SavedTopic topic,
            long cutMs) {
        if (cutMs != 0) {
            return recent.chosenForOwnNames(job, image, clusterId, topic.backupId(), cutMs)
                    .thenApply(chosen -> chosen.topic(topicId, topic.name()));
        }
        EarlierRestores.requireSameTime(image, topic.backupId(), 0, Set.of());
        return image.features().allows(FormatGate.TRANSACTION_CUTS)
                ? recent.cut(job, image, clusterId, topic.backupId())
                        .thenApply(found ->
                                found.map(cut -> of(cut, topicId, topic)).orElse(NONE))
                : CompletableFuture.completedFuture(NONE);
    }

    /** A topic that the cut does not list is newer, unless it was deleted before. */
    static TopicCut of(SavedCut cut, UUID topicId, SavedTopic topic) {
        return of(cut, topicId, topic, null);
    }

    static TopicCut of(SavedCut cut, UUID topicId, SavedTopic topic, @Nullable ChosenCut chosen) {
        Optional<SavedCut.Topic> listed = cut.topics().stream()
                .filter(each -> each.topicId().equals(topicId))
                .findFirst();
        return new TopicCut(
                cut,
                topicId,
                listed.map(SavedCut.Topic::covered).orElse(topic.deletedMs() == 0),
                listed.map(SavedCut.Topic::partitions).orElse(List.of()),
                topic.cleanupPolicy().contains("compact"),
                chosen);
    }

    /** The settings with which the topic returns. */
    SavedTopic definition(SavedTopic newest) {
        return chosen == null ? newest : chosen.definition(topicId);
    }

    /** How many partitions return. */
    int partitionCount(SavedTopic newest) {
        return chosen != null && covers ? partitions.size() : definition(newest).partitions();
    }

    /** In milliseconds since the epoch; 0 unless the cut covers the topic. */
    long takenMs() {
        return cut == null || !covers ? 0 : cut.takenMs();
    }

    /** Whether the cut is much older than records that were saved at this time, in milliseconds since the epoch. */
    boolean isOutdatedBy(long savedMs) {
        return cut != null && (savedMs > cut.freshUntilMs() || mayBeCompactedBy(savedMs));
    }

    /** Whether the undo lists may have dropped the values at the cut by this time. */
    boolean mayBeCompactedBy(long savedMs) {
        return cut != null && isCompacted && savedMs > cut.keptUntilMs();
    }

    /** Returns the topic's offsets in some folders, as they were saved. */
    static List<SavedOffsets.Offset> newest(List<Folder> folders, UUID topicId, int partitions) {
        return folders.stream()
                .flatMap(folder -> folder.saved().offsets().stream())
                .filter(saved -> saved.topicId().equals(topicId) && isRestored(saved.partition(), partitions))
                .toList();
    }

    /**
     * Gives the newest saved offsets of a topic that the cut {@link #covers} the rewinds that lead back to the cut. A group that had no offset
     * then goes to the log's start, and one that has none now returns. A group that has moved back since stays there, except
     * in a restore to a time, where that seek may be the mistake. That also leaves out the offsets that {@link #isLeftToStart} names.
     */
    List<SavedOffsets.Offset> rewind(
            List<Folder> folders, boolean shared, List<RestoreTopicResponse.Partition> restored) {
        SavedCut taken = Objects.requireNonNull(cut);
        Map<Reader, SavedOffsets.Offset> reached = byReader(folders, restored.size());
        Map<Reader, SavedOffsets.Offset> later = byReader(
                folders.stream()
                        .filter(folder -> chosen == null && follows(folder, taken))
                        .toList(),
                restored.size());
        Map<Reader, SavedOffsets.Offset> offsets = new LinkedHashMap<>();
        reached.forEach((reader, saved) -> {
            RestoreTopicResponse.Partition log = restored.get(reader.partition());
            if (!isLeftToStart(saved, log)) {
                offsets.put(reader, rewound(reader, saved.offset(), log.startOffset(), ""));
            }
        });
        for (SavedCut.Offset then : taken.offsets()) {
            if (then.topicId().equals(topicId)
                    && then.shared() == shared
                    && isRestored(then.partition(), restored.size())) {
                Reader reader = new Reader(then.group(), then.partition());
                SavedOffsets.Offset now = reached.get(reader);
                offsets.put(
                        reader,
                        now != null && now.offset() < then.offset() && later.containsKey(reader)
                                ? rewound(reader, now.offset(), now.offset(), now.metadata())
                                : rewound(reader, now == null ? 0 : now.offset(), then.offset(), then.metadata()));
            }
        }
        return List.copyOf(offsets.values());
    }

    /**
     * Whether a group that had no offset at the chosen cut gets none. It may have begun at the log's end or at its start, and its own start
     * or reset policy will tell again. Only an offset within the restored records shows that it has read those.
     */
    private boolean isLeftToStart(SavedOffsets.Offset newest, RestoreTopicResponse.Partition log) {
        return chosen != null && log.startOffset() < log.endOffset() && newest.offset() >= log.endOffset();
    }

    private static boolean isRestored(int partition, int partitions) {
        return partition >= 0 && partition < partitions;
    }

    private Map<Reader, SavedOffsets.Offset> byReader(List<Folder> folders, int partitions) {
        Map<Reader, SavedOffsets.Offset> offsets = new LinkedHashMap<>();
        newest(folders, topicId, partitions)
                .forEach(saved -> offsets.put(new Reader(saved.group(), saved.partition()), saved));
        return offsets;
    }

    private static boolean follows(Folder folder, SavedCut cut) {
        return cut.positions().stream()
                .anyMatch(then -> then.folder().equals(folder.prefix())
                        && then.highWatermark() <= folder.saved().position());
    }

    private SavedOffsets.Offset rewound(Reader reader, long newest, long offset, String metadata) {
        long rewind = Math.max(0, newest - offset);
        return new SavedOffsets.Offset(
                reader.group(), topicId, reader.partition(), offset + rewind, metadata, rewind, metadata);
    }
}
