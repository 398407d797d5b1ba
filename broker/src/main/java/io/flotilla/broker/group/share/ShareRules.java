package io.flotilla.broker.group.share;

import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.config.properties.ShareStart;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.group.membership.GroupLimits;
import io.flotilla.broker.group.membership.GroupRules;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.group.membership.Trait;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.model.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** How share groups are assigned. */
public final class ShareRules implements GroupRules<Long, ShareMember, PartitionId> {
    private final GroupConfigs configs;
    private final int maxSize;
    private final Counter rebalances;

    /** Creates the rules; {@code rebalances} counts the computed assignments. */
    public ShareRules(GroupConfigs configs, int maxSize, Counter rebalances) {
        this.configs = configs;
        this.maxSize = maxSize;
        this.rebalances = rebalances;
    }

    @Override
    public GroupLimits limits(String groupId, MetadataImage image) {
        GroupConfig.Timing timing = configs.of(image, groupId).share();
        return new GroupLimits(
                timing.sessionTimeoutMs(), timing.heartbeatIntervalMs(), maxSize, timing.assignmentIntervalMs(), 0);
    }

    @Override
    public Long refresh(Roster<Long, ShareMember, PartitionId> group, MetadataImage image) {
        return TopicPartitions.hash(topics(group), image);
    }

    @Override
    public Trigger.Client client(ShareMember member) {
        return new Trigger.Client(member.clientId(), member.clientHost());
    }

    @Override
    public boolean affectsAssignment(ShareMember before, ShareMember after) {
        return !before.topics().equals(after.topics());
    }

    @Override
    public Map<String, SortedSet<PartitionId>> assign(
            Roster<Long, ShareMember, PartitionId> group, MetadataImage image) {
        SortedMap<String, List<String>> subscriptions = new TreeMap<>();
        group.members().forEach((id, member) -> subscriptions.put(id, member.topics()));
        rebalances.increment();
        return SimpleAssignor.assign(subscriptions, topic -> partitions(image.topic(topic)), group::target);
    }

    @Override
    public int assignmentSize(Roster<Long, ShareMember, PartitionId> group, MetadataImage image) {
        return topics(group).stream()
                .map(image::topic)
                .filter(Objects::nonNull)
                .mapToInt(TopicInfo::partitions)
                .sum();
    }

    @Override
    public Predicate<PartitionId> eligible(
            Roster<Long, ShareMember, PartitionId> group, ShareMember member, MetadataImage image) {
        Set<String> subscribed = new HashSet<>(member.topics());
        // A topic that this broker has not heard of yet stays: the previous coordinator may have had newer metadata.
        return partition -> {
            TopicInfo topic = image.topic(partition.topicId());
            return topic == null ? !image.isDeleted(partition.topicId()) : subscribed.contains(topic.name());
        };
    }

    @Override
    public boolean confirmsRevocation() {
        return false;
    }

    boolean resetsToEnd(String groupId, MetadataImage image) {
        return configs.of(image, groupId).delivery().start() instanceof ShareStart.Latest;
    }

    static Set<String> topics(Roster<Long, ShareMember, PartitionId> group) {
        return group.counts(Trait.TOPIC).names();
    }

    private static List<PartitionId> partitions(@Nullable TopicInfo topic) {
        return topic == null
                ? List.of()
                : IntStream.range(0, topic.partitions())
                        .mapToObj(number -> new PartitionId(topic.id(), number))
                        .toList();
    }
}
