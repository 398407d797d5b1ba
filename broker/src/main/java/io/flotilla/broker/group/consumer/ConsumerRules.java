package io.flotilla.broker.group.consumer;

import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.group.assignor.Assignor;
import io.flotilla.broker.group.assignor.Subscriber;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.group.membership.GroupLimits;
import io.flotilla.broker.group.membership.GroupRules;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.group.membership.Trait;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How consumer groups assign: each partition of a subscribed topic has one owner. */
final class ConsumerRules implements GroupRules<ConsumerState, ConsumerMember, PartitionId> {
    /** Stored in place of the topics' hash, so the group epoch rises when a pause starts or ends, even across a failover. */
    private static final long PAUSED_HASH = Long.MIN_VALUE;

    private final ConsumerSettings settings;

    private record Subscription(Set<String> topics, String regex) {
        Set<UUID> topicIds(ConsumerState state, MetadataImage image) {
            return existing(Stream.concat(topics.stream(), state.matchesOf(regex).stream()), image)
                    .map(TopicInfo::id)
                    .collect(Collectors.toSet());
        }
    }

    ConsumerRules(ConsumerSettings settings) {
        this.settings = settings;
    }

    @Override
    public GroupLimits limits(String groupId, MetadataImage image) {
        GroupConfig.Timing timing = settings.configs().of(image, groupId).consumer();
        return new GroupLimits(
                timing.sessionTimeoutMs(),
                timing.heartbeatIntervalMs(),
                settings.maxSize(),
                timing.assignmentIntervalMs(),
                0);
    }

    @Override
    public ConsumerState refresh(Roster<ConsumerState, ConsumerMember, PartitionId> group, MetadataImage image) {
        return group.state().withHash(TopicPartitions.hash(ConsumerState.topicsOf(group), image));
    }

    @Override
    public Optional<ConsumerState> pausedState(ConsumerState state) {
        return Optional.of(state.withHash(PAUSED_HASH));
    }

    @Override
    public Trigger.Client client(ConsumerMember member) {
        return new Trigger.Client(member.clientId(), member.clientHost());
    }

    @Override
    public boolean affectsAssignment(ConsumerMember before, ConsumerMember after) {
        return !before.topics().equals(after.topics())
                || !before.regex().equals(after.regex())
                || !Objects.equals(before.assignor(), after.assignor());
    }

    @Override
    public Map<String, SortedSet<PartitionId>> assign(
            Roster<ConsumerState, ConsumerMember, PartitionId> group, MetadataImage image) {
        SortedMap<UUID, Integer> partitionCounts = new TreeMap<>();
        existing(ConsumerState.topicsOf(group).stream(), image)
                .forEach(topic -> partitionCounts.put(topic.id(), topic.partitions()));
        List<Subscriber> subscribers = new ArrayList<>();
        Map<Subscription, Set<UUID>> resolved = new HashMap<>();
        group.members().forEach((memberId, member) -> {
            Set<UUID> topics = resolved.computeIfAbsent(
                    new Subscription(member.topics(), member.regex()), first -> first.topicIds(group.state(), image));
            subscribers.add(new Subscriber(memberId, member.instanceId(), topics, group.target(memberId)));
        });
        return assignor(group).assign(subscribers, partitionCounts);
    }

    /** Returns the assignor that most members prefer; a tie goes to the one that the broker lists first. */
    Assignor assignor(Roster<ConsumerState, ConsumerMember, PartitionId> group) {
        Assignor winner = settings.assignors().get(0);
        int mostVotes = 0;
        for (Assignor assignor : settings.assignors()) {
            int votes = group.counts(Trait.ASSIGNOR).of(assignor.title());
            if (votes > mostVotes) {
                winner = assignor;
                mostVotes = votes;
            }
        }
        return winner;
    }

    @Override
    public int assignmentSize(Roster<ConsumerState, ConsumerMember, PartitionId> group, MetadataImage image) {
        return existing(ConsumerState.topicsOf(group).stream(), image)
                .mapToInt(TopicInfo::partitions)
                .sum();
    }

    @Override
    public Predicate<PartitionId> eligible(
            Roster<ConsumerState, ConsumerMember, PartitionId> group, ConsumerMember member, MetadataImage image) {
        return partition -> {
            TopicInfo topic = image.topic(partition.topicId());
            // A topic that this broker does not know yet stays in the target, or the member would count as stable
            // without it.
            return topic == null || group.state().subscribes(member, topic.name());
        };
    }

    @Override
    public int rebalanceTimeoutMs(ConsumerMember member) {
        return Math.max(1, member.rebalanceTimeoutMs());
    }

    @Override
    public int sessionTimeoutMs(ConsumerMember member, GroupLimits limits) {
        ConsumerMember.Classic classic = member.classic();
        return classic == null ? limits.sessionTimeoutMs() : classic.sessionTimeoutMs();
    }

    private static Stream<TopicInfo> existing(Stream<String> names, MetadataImage image) {
        return names.map(image::topic).filter(Objects::nonNull);
    }

    /** A pattern that the group already has covers new topics, even those that the coordinator has yet to match. */
    @Override
    public boolean mayWantOtherTopics(Roster<ConsumerState, ConsumerMember, PartitionId> group, ConsumerMember joiner) {
        return !joiner.topics().isEmpty() || group.counts(Trait.REGEX).of(joiner.regex()) == 0;
    }
}
