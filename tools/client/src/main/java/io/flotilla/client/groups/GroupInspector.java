package io.flotilla.client.groups;

import static java.util.Objects.requireNonNull;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group.Member;
import io.flotilla.client.groups.Group.Progress;
import io.flotilla.client.groups.Memberships.Membership;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.DescribeLagRequest;
import io.flotilla.wire.message.DescribeLagResponse.Partition;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the members and offsets of groups from their coordinators, with the lag that those measure. For one attempt. */
@NullMarked
final class GroupInspector {
    private final KafkaClient client;
    private final TopicDirectory directory;
    /** The only topic of interest, or empty for all. */
    private final String topic;

    private final SortedMap<String, Collected> found = new TreeMap<>();

    /** By group. Lacks the partitions that its coordinator could not measure. */
    private final Map<String, Map<TopicPartition, Partition>> measured = new HashMap<>();

    /** Partitions whose leader did not tell their end. Asking again would delay each further batch. */
    private final Set<TopicPartition> unanswered = new TreeSet<>();

    /** @param shareLags those that Kafka's API reports for a share group, which finishes records out of order */
    private record Collected(
            GroupType type,
            Membership membership,
            Map<TopicPartition, Long> offsets,
            Map<TopicPartition, Long> shareLags) {
        /** The partitions that the group has an offset for or has assigned, with the members that have them. */
        SortedMap<TopicPartition, List<Member>> partitions() {
            SortedMap<TopicPartition, List<Member>> owners = new TreeMap<>();
            offsets.keySet().forEach(partition -> owners.put(partition, new ArrayList<>()));
            for (Member member : membership.members()) {
                for (TopicPartition partition : member.assignment()) {
                    owners.computeIfAbsent(partition, unowned -> new ArrayList<>())
                            .add(member);
                }
            }
            return owners;
        }

        /** The lag as far as Kafka's APIs tell it. */
        @Nullable
        Long estimate(TopicPartition partition, @Nullable Long start, @Nullable Long end) {
            if (start == null || end == null) {
                return null;
            }
            Long offset = offsets.get(partition);
            if (offset == null) {
                return start >= end ? 0L : null;
            }
            long unread = Math.max(0, end - Math.max(offset, start));
            return Math.min(unread, shareLags.getOrDefault(partition, unread));
        }
    }

    GroupInspector(KafkaClient client) {
        this(client, client.metadata(null, false).topics(), "");
    }

    /** Describes the progress in one topic alone. */
    GroupInspector(KafkaClient client, MetadataResponse.Topic topic) {
        this(client, List.of(topic), requireNonNull(topic.name()));
    }

    private GroupInspector(KafkaClient client, List<MetadataResponse.Topic> topics, String topic) {
        this.client = client;
        this.directory = new TopicDirectory(topics);
        this.topic = topic;
    }

    /** Adds those of the groups that exist with this type, and says whether there were any. */
    boolean add(int coordinator, GroupType type, List<String> ids) {
        List<Membership> memberships = new Memberships(client, coordinator).describe(type, ids);
        if (memberships.isEmpty()) {
            return false;
        }
        Map<String, Membership> byId = new TreeMap<>();
        memberships.forEach(membership -> byId.put(membership.group(), membership));
        List<String> existing = List.copyOf(byId.keySet());
        if (type == GroupType.SHARE) {
            new ShareOffsets(client, coordinator)
                    .readAll(existing)
                    .forEach((id, figures) -> found.put(
                            id, new Collected(type, requireNonNull(byId.get(id)), figures.starts(), figures.lags())));
        } else {
            new CommittedOffsets(client, coordinator)
                    .readAll(existing, directory)
                    .forEach((id, offsets) ->
                            found.put(id, new Collected(type, requireNonNull(byId.get(id)), offsets, Map.of())));
        }
        measure(coordinator, existing);
        return true;
    }

    private void measure(int coordinator, List<String> groups) {
        try {
            for (Partition lag : client.call(coordinator, new DescribeLagRequest(groups, topic, false))
                    .partitions()) {
                measured.computeIfAbsent(lag.groupId(), id -> new HashMap<>())
                        .put(new TopicPartition(lag.topic(), lag.partition()), lag);
            }
        } catch (ClientException olderOrUnavailable) {
            // The groups get estimates, and their notes say so.
        }
    }

    /** Returns the groups that were added, ordered by id, and forgets them. */
    List<Group> drain() {
        Set<TopicPartition> unmeasured = new TreeSet<>();
        found.forEach((id, group) -> group.partitions().keySet().stream()
                .filter(partition -> isWanted(partition) && !measured(id).containsKey(partition))
                .forEach(unmeasured::add));
        unmeasured.removeAll(unanswered);
        Offsets offsets = new Offsets(client);
        Map<TopicPartition, Long> ends = offsets.available(directory, unmeasured, Topics.LATEST);
        Map<TopicPartition, Long> starts = offsets.available(directory, ends.keySet(), Topics.EARLIEST);
        unmeasured.removeAll(ends.keySet());
        unanswered.addAll(unmeasured);
        List<Group> groups = found.values().stream()
                .map(group -> describe(group, starts, ends))
                .toList();
        found.clear();
        measured.clear();
        return groups;
    }

    private boolean isWanted(TopicPartition partition) {
        return topic.isEmpty() || topic.equals(partition.topic());
    }

    private Map<TopicPartition, Partition> measured(String group) {
        return measured.getOrDefault(group, Map.of());
    }

    private Group describe(Collected group, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        Membership membership = group.membership();
        Map<TopicPartition, Partition> lags = measured(membership.group());
        SortedMap<TopicPartition, List<Member>> partitions = group.partitions();
        lags.forEach((partition, lag) -> {
            if (lag.records() != 0) {
                partitions.putIfAbsent(partition, List.of());
            }
        });
        partitions.keySet().removeIf(partition -> !isWanted(partition));
        List<Progress> progress = new ArrayList<>();
        partitions.forEach((partition, owners) -> {
            Partition lag = lags.get(partition);
            progress.add(
                    lag == null
                            ? estimated(group, partition, starts.get(partition), ends.get(partition), owners)
                            : progress(partition, lag, owners));
        });
        return new Group(
                membership.group(),
                group.type(),
                membership.state(),
                membership.protocol(),
                membership.members(),
                progress);
    }

    private static Progress estimated(
            Collected group, TopicPartition partition, @Nullable Long start, @Nullable Long end, List<Member> owners) {
        Long lag = group.estimate(partition, start, end);
        return new Progress(partition, group.offsets().get(partition), null, start, null, end, lag, null, owners);
    }

    static Progress progress(TopicPartition partition, Partition lag, List<Member> owners) {
        return new Progress(
                partition,
                known(lag.offset()),
                known(lag.firstOffset()),
                lag.startOffset(),
                lag.stableOffset(),
                lag.endOffset(),
                known(lag.records()),
                known(lag.ageMs()),
                owners);
    }

    private static @Nullable Long known(long figure) {
        return figure < 0 ? null : figure;
    }
}
