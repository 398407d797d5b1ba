package io.flotilla.client.restore;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.restore.Application.ResetPolicy;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.StartRuns;
import io.flotilla.wire.names.StateTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides which topics and offsets take an application back to a cut, and what rules that out. It sends no request. */
@NullMarked
final class ApplicationPlan {
    /**
     * A topic as it is now. The lists are by partition.
     *
     * @param groupStarts where the old group began, as far as its coordinator knows
     */
    record LiveTopic(UUID id, List<Long> starts, List<Long> ends, StartRuns groupStarts) {}

    /**
     * The cluster as it is now.
     *
     * @param offsets of the old group; null if that is gone
     * @param topics those that the old group reads or read, unless they are gone
     */
    record Now(Set<String> groups, @Nullable Map<TopicPartition, Long> offsets, Map<String, LiveTopic> topics) {}

    /** A topic that returns under a new name. */
    record Copy(DescribeCutResponse.Topic source, String newName, boolean isState) {}

    /** Where the new group begins in a partition. */
    record Start(long offset, String metadata) {}

    final List<Copy> copies = new ArrayList<>();
    /** In the topics that stay. */
    final SortedMap<TopicPartition, Start> inputs = new TreeMap<>();
    /** In the copies, by their new names. */
    final SortedMap<TopicPartition, Start> ownInputs = new TreeMap<>();
    /** What rules the restore out. */
    final List<String> refusals = new ArrayList<>();
    /** What rules it out unless it is finished: input that the new group could not read. */
    final List<String> lostInput = new ArrayList<>();
    /** The state topics whose names also fit this group, with the groups that own them. */
    final SortedMap<String, String> ofOtherGroups = new TreeMap<>();

    /** The partitions in which only the unknown reset policy tells where the old group began. Likewise, they rule it out. */
    final SortedSet<TopicPartition> undecided = new TreeSet<>();
    /** The partitions whose records from before the cut the new group skips, because the old one has never committed there. */
    final SortedSet<TopicPartition> unread = new TreeSet<>();

    private final Application application;
    private final Now now;
    private final Map<String, DescribeCutResponse.Topic> topicsThen = new TreeMap<>();
    private final Map<TopicPartition, DescribeCutResponse.Offset> offsetsThen;
    private final Set<String> owners;

    ApplicationPlan(Application application, DescribeCutResponse cut, Now now) {
        this.application = application;
        this.now = now;
        this.offsetsThen = offsetsAt(cut);
        cut.topics().forEach(topic -> topicsThen.put(topic.name(), topic));
        owners = new HashSet<>(now.groups());
        owners.remove(application.newGroup());
        owners.add(application.group());

        addOutputs();
        addStateTopics();
        addStarts();
        if (offsetsThen.isEmpty() && refusals.isEmpty()) {
            refusals.add("group " + application.group() + " had no offsets at the cut");
        } else if (offsetsThen.values().stream().anyMatch(DescribeCutResponse.Offset::shared)) {
            refusals.add("group " + application.group() + " is a share group, whose finished jobs no cut records");
        } else if (copies.isEmpty() && refusals.isEmpty()) {
            refusals.add("group " + application.group() + " has no state topics; name its outputs with --output");
        }
        if (copies.stream().map(Copy::newName).distinct().count() < copies.size()) {
            refusals.add("two topics would get the same new name");
        }
    }

    /** The offsets of the only group that the cut describes. */
    static Map<TopicPartition, DescribeCutResponse.Offset> offsetsAt(DescribeCutResponse cut) {
        Map<UUID, String> names = new HashMap<>();
        cut.topics().forEach(topic -> names.put(topic.topicId(), topic.name()));
        Map<TopicPartition, DescribeCutResponse.Offset> offsets = new HashMap<>();
        for (DescribeCutResponse.Offset offset : cut.offsets()) {
            String topic = names.get(offset.topicId());
            if (topic != null) {
                offsets.put(new TopicPartition(topic, offset.partition()), offset);
            }
        }
        return offsets;
    }

    private void addOutputs() {
        application.outputs().forEach((name, newName) -> {
            DescribeCutResponse.Topic topic = topicsThen.get(name);
            if (topic == null) {
                refusals.add("output " + name + " did not exist at the cut, or you may not describe it");
            } else {
                addCopy(new Copy(topic, newName, false));
            }
        });
    }

    private void addStateTopics() {
        String group = application.group();
        topicsThen.forEach((name, topic) -> {
            if (application.outputs().containsKey(name)
                    || StateTopics.streamsGroup(name, Set.of(group)).isEmpty()) {
                return;
            }
            if (isStateTopic(name)) {
                addCopy(new Copy(topic, application.newGroup() + name.substring(group.length()), true));
            } else {
                ofOtherGroups.put(name, StateTopics.streamsGroup(name, owners).orElseThrow());
            }
        });
    }

    private boolean isStateTopic(String topic) {
        return StateTopics.streamsGroup(topic, owners).equals(Optional.of(application.group()));
    }

    private void addCopy(Copy copy) {
        if (isCovered(copy.source())) {
            copies.add(copy);
        }
    }

    private boolean isCovered(DescribeCutResponse.Topic topic) {
        if (!topic.covered()) {
            refusals.add("the cut has neither records nor offsets of topic " + topic.name() + ", which "
                    + (topic.mirror() ? "was a mirror" : "was not saved"));
        }
        return topic.covered();
    }

    /** The group reads the topics in which it had offsets at the cut, or has some now. */
    private void addStarts() {
        Set<String> read = new TreeSet<>();
        offsetsThen.keySet().forEach(partition -> read.add(partition.topic()));
        if (now.offsets() != null) {
            now.offsets().keySet().forEach(partition -> read.add(partition.topic()));
        }
        for (Copy copy : copies) {
            String name = copy.source().name();
            for (int number = 0; read.contains(name) && number < copy.source().partitions(); number++) {
                ownInputs.put(new TopicPartition(copy.newName(), number), startAtCut(new TopicPartition(name, number)));
            }
        }
        read.stream()
                .filter(topic -> !application.outputs().containsKey(topic) && !isStateTopic(topic))
                .forEach(this::addInput);
    }

    private void addInput(String name) {
        DescribeCutResponse.Topic then = topicsThen.get(name);
        LiveTopic live = now.topics().get(name);
        if (then != null && !isCovered(then)) {
            return;
        }
        if (live == null || (then != null && !then.topicId().equals(live.id()))) {
            lostInput.add("input " + name + " was deleted after the cut");
            return;
        }
        for (int number = 0; number < live.starts().size(); number++) {
            TopicPartition partition = new TopicPartition(name, number);
            Start start = startAtCut(partition);
            long first = live.starts().get(number);
            long end = live.ends().get(number);
            inputs.put(partition, start);
            if (start.offset() > end) {
                lostInput.add("input %s ends at offset %d, and the group had read up to %d at the cut"
                        .formatted(partition, end, start.offset()));
            } else if (start.offset() < first && hasMoved(partition)) {
                lostInput.add("input %s no longer has offsets %d to %d, which the application must read again"
                        .formatted(partition, start.offset(), first - 1));
            }
        }
    }

    /** Groups keep offsets in topics that they read no more. What expires there costs no result. */
    private boolean hasMoved(TopicPartition partition) {
        DescribeCutResponse.Offset then = offsetsThen.get(partition);
        return now.offsets() == null
                || !Objects.equals(now.offsets().get(partition), then == null ? null : then.offset());
    }

    private Start startAtCut(TopicPartition partition) {
        DescribeCutResponse.Topic topic = topicsThen.get(partition.topic());
        long first = 0;
        long end = 0;
        if (topic != null && partition.partition() < topic.partitions()) {
            first = topic.startOffsets().get(partition.partition());
            end = topic.stableOffsets().get(partition.partition());
        }
        DescribeCutResponse.Offset then = offsetsThen.get(partition);
        if (then != null) {
            return new Start(Math.max(first, then.offset()), then.metadata());
        }
        boolean readsAll = end <= first || isStateTopic(partition.topic());
        return new Start(readsAll ? first : Math.clamp(beginning(partition, end), first, end), "");
    }

    /** Where the old group began in a partition that had records up to {@code end} at the cut, but no offset; 0 for its first record. */
    private long beginning(TopicPartition partition, long end) {
        LiveTopic live = now.topics().get(partition.topic());
        OptionalLong known =
                live == null ? OptionalLong.empty() : live.groupStarts().at(partition.partition());
        if (known.isPresent()) {
            return known.getAsLong();
        }
        Long reached = now.offsets() == null ? null : now.offsets().get(partition);
        if (application.resetPolicy() == null) {
            // A consumer that resets to the first record would have committed by now. Kafka Streams does so by default,
            // but
            // may first spend long on its state.
            boolean neverRead =
                    now.offsets() != null && reached == null && copies.stream().noneMatch(Copy::isState);
            (neverRead ? unread : undecided).add(partition);
        }
        return application.resetPolicy() == ResetPolicy.EARLIEST ? 0 : Objects.requireNonNullElse(reached, end);
    }
}
