package io.flotilla.broker.metadata.leaders;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What brokers have announced of partitions: leaders, their in-sync replicas, and offline replicas. Announcements of different brokers
 * may come late and in any order, so the highest term counts; those of one broker arrive in order. A leader stays here when its broker
 * dies: {@link Liveness} tells that, and the next leader's announcement replaces it. Thread-safe.
 */
public final class Leaders implements LeaderTable {
    /** The partitions that a deletion may visit, on average, in search of late announcements. */
    private static final int SWEPT_PER_DELETION = 1_000;

    private final ConcurrentHashMap<PartitionId, Leadership> leaders = new ConcurrentHashMap<>();
    /** Only partitions that have offline replicas. */
    private final ConcurrentHashMap<PartitionId, NodeSet> offline = new ConcurrentHashMap<>();
    /** Topics of partitions that were new here, until somebody finds them in the metadata. */
    private final Set<UUID> newTopics = ConcurrentHashMap.newKeySet();

    private final ConcurrentHashMap<Integer, Long> left = new ConcurrentHashMap<>();
    private final AtomicLong announcements = new AtomicLong();
    private final Queue<Runnable> watchers = new ConcurrentLinkedQueue<>();

    private long unsweptDeletions;

    /**
     * The newest known term of a partition.
     *
     * @param inSync as the leader reported it: empty once it has resigned, null while a leader of release 0.8.0 loads the metadata
     */
    public record Leadership(Leader leader, NodeSet inSync) {
        /** True if the leader has resigned or restarted. */
        public boolean isOver() {
            return inSync != null && inSync.isEmpty();
        }
    }

    @Override
    public Leader leader(PartitionId partition) {
        Leadership known = leaders.get(partition);
        return known == null || known.isOver() ? null : known.leader();
    }

    /** The newest known term of a partition, also if its leader has resigned; null when none is known. */
    public Leadership leadership(PartitionId partition) {
        return leaders.get(partition);
    }

    /** The brokers that have reported their replica of a partition as offline. */
    public NodeSet offline(PartitionId partition) {
        return offline.getOrDefault(partition, NodeSet.EMPTY);
    }

    /**
     * Notes a leader whose in-sync replicas are unknown.
     *
     * @return true when it was news: a partition not known before, or a higher term
     */
    public boolean set(PartitionId partition, int brokerId, int term) {
        return merge(partition, new Leadership(new Leader(brokerId, term), null));
    }

    /** Notes a leader with its in-sync replicas, which replace those that it reported earlier. */
    public void set(PartitionId partition, int brokerId, int term, NodeSet inSync) {
        merge(partition, new Leadership(new Leader(brokerId, term), inSync));
    }

    /** How many leaderships have passed from a broker to others since this broker started. */
    public long leadershipsLeft(int brokerId) {
        return left.getOrDefault(brokerId, 0L);
    }

    private boolean merge(PartitionId partition, Leadership announced) {
        Leadership before = leaders.get(partition);
        if (before == null && !partition.equals(PartitionId.METADATA)) {
            newTopics.add(partition.topicId());
        }
        boolean isNews = leaders.merge(partition, announced, Leaders::newer) == announced;
        if (isNews
                && before != null
                && before.leader().brokerId() != announced.leader().brokerId()) {
            left.merge(before.leader().brokerId(), 1L, Long::sum);
        }
        announced();
        return isNews;
    }

    private static Leadership newer(Leadership old, Leadership fresh) {
        boolean isUpdate = fresh.inSync() != null && fresh.leader().equals(old.leader());
        return isUpdate || fresh.leader().term() > old.leader().term() ? fresh : old;
    }

    /** Notes that a broker does not lead a partition. */
    public void resign(PartitionId partition, int brokerId) {
        leaders.computeIfPresent(
                partition,
                (id, known) ->
                        known.leader().brokerId() == brokerId ? new Leadership(known.leader(), NodeSet.EMPTY) : known);
        announced();
    }

    /** Notes whether a broker's replica of a partition is offline. */
    public void setOffline(PartitionId partition, int brokerId, boolean isOffline) {
        offline.compute(partition, (id, known) -> {
            NodeSet before = known == null ? NodeSet.EMPTY : known;
            NodeSet now = isOffline ? before.with(brokerId) : before.without(brokerId);
            return now.isEmpty() ? null : now;
        });
        announced();
    }

    private void announced() {
        announcements.incrementAndGet();
        watchers.forEach(Runnable::run);
    }

    /** Calls the watcher after each announcement, on any thread, until somebody runs the result. The watcher must be quick. */
    public Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /** Counts the announcements that have taken effect. While it stays the same, so does what is known of existing partitions. */
    public long announcements() {
        return announcements.get();
    }

    /** Withdraws everything that a broker announced of other partitions than these. */
    public void retainOnly(int brokerId, Set<PartitionId> partitions) {
        for (PartitionId partition : leaders.keySet()) {
            if (!partitions.contains(partition)) {
                resign(partition, brokerId);
            }
        }
        for (PartitionId partition : offline.keySet()) {
            if (!partitions.contains(partition)) {
                setOffline(partition, brokerId, false);
            }
        }
    }

    /**
     * Forgets the partitions of deleted topics; from time to time also those deleted before, of which an
     * announcement came late. For one thread. What metadata does not know stays: an announcement may be faster than the metadata that makes the
     * topic.
     */
    public void forgetDeleted(MetadataImage before, MetadataImage after) {
        if (before.lastDeletion() >= after.lastDeletion()) {
            return;
        }
        for (TopicInfo topic : after.topicsGoneSince(before)) {
            newTopics.remove(topic.id());
            for (int partition = 0; partition < topic.partitions(); partition++) {
                PartitionId id = new PartitionId(topic.id(), partition);
                leaders.remove(id);
                offline.remove(id);
            }
        }
        if (++unsweptDeletions * SWEPT_PER_DELETION >= leaders.size()) {
            unsweptDeletions = 0;
            leaders.keySet().removeIf(partition -> after.isDeleted(partition.topicId()));
            offline.keySet().removeIf(partition -> after.isDeleted(partition.topicId()));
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
