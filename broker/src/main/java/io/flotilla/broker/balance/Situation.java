package io.flotilla.broker.balance;

import io.flotilla.broker.balance.plan.BrokerLoad;
import io.flotilla.broker.balance.plan.ClusterLoad;
import io.flotilla.broker.balance.plan.PartitionLoad;
import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.ClusterView.PartitionView;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Metadata, leaders and usage put together. The methods visit every partition, so call them off the event loops.
 *
 * @param gone the brokers whose replicas are to be rebuilt
 * @param unfit the brokers that are unfit to lead
 */
@NullMarked
record Situation(
        ClusterView view,
        MetadataImage image,
        BalanceSettings settings,
        Usage usage,
        Set<Integer> gone,
        NodeSet unfit) {
    /** Equal inputs give equal plans. Images and usages are equal only to themselves. */
    record Inputs(
            MetadataImage image,
            long announcements,
            List<BrokerInfo> alive,
            BalanceSettings settings,
            Usage usage,
            Set<Integer> gone,
            NodeSet unfit) {}

    /** Identifies this situation without visiting the partitions. Take it before planning, for the view keeps changing. */
    Inputs inputs() {
        return new Inputs(image, view.announcements(), view.aliveBrokers(image), settings, usage, gone, unfit);
    }

    /** The planner's input; with {@code unpin}, as if no partition were pinned. */
    ClusterLoad load(boolean unpin) {
        List<PartitionLoad> partitions = new ArrayList<>();
        Map<Integer, List<DirectoryTally>> tallies = new HashMap<>();
        for (BrokerInfo broker : view.aliveBrokers(image)) {
            tallies.put(
                    broker.id(),
                    usage.directories(broker.id()).stream()
                            .map(DirectoryTally::new)
                            .toList());
        }
        for (TopicInfo topic : image.topics()) {
            LeaderPreference preference = settings.preferenceOf(topic);
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionLoad partition = partition(topic, index, unpin, preference);
                partitions.add(partition);
                Usage.Name name = new Usage.Name(topic.name(), index);
                for (int broker : partition.replicas()) {
                    DirectoryTally.count(tallies.getOrDefault(broker, List.of()), name, partition);
                }
            }
        }
        List<BrokerLoad> brokers = image.brokers().values().stream()
                .map(broker -> broker(broker, tallies.getOrDefault(broker.id(), List.of())))
                .toList();
        return new ClusterLoad(brokers, partitions, unfit, settings.ceilingPercent());
    }

    private PartitionLoad partition(TopicInfo topic, int index, boolean unpin, LeaderPreference preference) {
        Assignment assignment = topic.assignments().get(index);
        PartitionView now = view.partition(topic, index);
        Usage.Partition measured = usage.of(topic.name(), index);
        return new PartitionLoad(
                new PartitionId(topic.id(), index),
                assignment.target(),
                now.leader(),
                now.inSync(),
                assignment.isPending(),
                !unpin && image.balance().isPinned(topic.id(), index),
                measured.bytes(),
                (long) measured.bytesPerSecond(),
                preference,
                TopicNames.isInternal(topic.name()));
    }

    private BrokerLoad broker(BrokerInfo broker, List<DirectoryTally> directories) {
        boolean cordoned = image.featureSupport(broker.id()).isCordoned();
        return new BrokerLoad(
                broker.id(),
                Objects.requireNonNullElse(broker.rack(), ""),
                image.balance().stateOf(broker.id()),
                gone.contains(broker.id()),
                directories.stream()
                        .map(tally -> tally.load(settings.reserveBytes(), cordoned))
                        .toList());
    }

    /** The topic of a partition of the {@link #load}. */
    TopicInfo topic(PartitionLoad partition) {
        return Objects.requireNonNull(image.topic(partition.id().topicId()));
    }

    Assignment assignment(PartitionLoad partition) {
        return topic(partition).assignments().get(partition.id().partition());
    }

    /** A partition as people name it, {@code topic-N}. */
    String name(PartitionLoad partition) {
        return topic(partition).name() + "-" + partition.id().partition();
    }

    /** Whether a partition is moving and can make progress: it has a leader, and its new brokers are alive. */
    boolean isProgressing(PartitionLoad partition) {
        return partition.moving()
                && partition.hasLeader()
                && assignment(partition).adding().stream().allMatch(view::isAlive);
    }

    /** What a moving partition's new brokers have to copy in all. */
    long bytesToCopy(PartitionLoad partition) {
        return assignment(partition).adding().size() * partition.bytes();
    }

    /** What they have copied. */
    long bytesCopied(PartitionLoad partition) {
        String topic = topic(partition).name();
        return assignment(partition).adding().stream()
                .mapToLong(broker -> usage.bytesOn(broker, topic, partition.id().partition()))
                .sum();
    }
}
