package io.flotilla.broker.metadata;

import io.flotilla.broker.model.PartitionId;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The announced leaders. Announcements may come late and in any order, so the highest term counts. A leader stays here when
 * its broker dies: {@link Liveness} tells that, and the next leader's announcement replaces it.
 */
public final class Leaders implements LeaderTable {
    private final ConcurrentHashMap<PartitionId, Leader> leaders = new ConcurrentHashMap<>();
    /** Topics of partitions that were new here, until somebody finds them in the metadata. */
    private final Set<UUID> newTopics = ConcurrentHashMap.newKeySet();

    @Override
    public Leader leader(PartitionId partition) {
        return leaders.get(partition);
    }

    /**
     * Notes an announcement.
     *
     * @return true when it was news: a partition not known before, or a higher term
     */
    public boolean set(PartitionId partition, int brokerId, int term) {
        Leader announced = new Leader(brokerId, term);
        if (!leaders.containsKey(partition) && !partition.equals(PartitionId.METADATA)) {
            newTopics.add(partition.topicId());
        }
        Leader kept = leaders.merge(partition, announced, (old, fresh) -> fresh.term() > old.term() ? fresh : old);
        return kept == announced;
    }

    /**
     * Forgets the partitions of deleted topics if there are more than there were: also those deleted before, of which an
     * announcement came late. What metadata does not know stays: an announcement may be faster than the metadata that makes the
     * topic.
     */
    public void forgetDeleted(MetadataImage before, MetadataImage after) {
        if (before.lastDeletion() < after.lastDeletion()) {
            leaders.keySet().removeIf(partition -> after.isDeleted(partition.topicId()));
            newTopics.removeIf(after::isDeleted);
        }
    }

    /**
     * Whether there are leaders of topics that an image of the metadata does not know: it is not the newest. To be asked with the newest
     * one here.
     */
    public boolean areAheadOf(MetadataImage image) {
        if (newTopics.isEmpty()) {
            return false;
        }
        newTopics.removeIf(topic -> image.topic(topic) != null || image.isDeleted(topic));
        return !newTopics.isEmpty();
    }
}
