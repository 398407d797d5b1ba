package io.flotilla.client.groups;

import static java.util.Objects.requireNonNull;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group.Member;
import io.flotilla.client.groups.Group.Progress;
import io.flotilla.client.groups.Memberships.Membership;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the members and offsets of groups from their coordinators, then adds the ends of their partitions. For one attempt. */
@NullMarked
final class GroupInspector {
    private final KafkaClient client;
    private final TopicDirectory directory;
    private final SortedMap<String, Collected> found = new TreeMap<>();

    /** @param lags those that the coordinator knows: of a share group, which finishes records out of order */
    private record Collected(
            GroupType type, Membership membership, Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> lags) {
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

        @Nullable
        Long lag(TopicPartition partition, @Nullable Long end) {
            if (type == GroupType.SHARE) {
                return lags.get(partition);
            }
            Long offset = offsets.get(partition);
            return offset == null || end == null ? null : Math.max(0, end - offset);
        }
    }

    GroupInspector(KafkaClient client) {
        this(client, client.metadata(null, false).topics());
    }

    /** Knows only these topics, so the caller must want the progress in no other. */
    GroupInspector(KafkaClient client, List<MetadataResponse.Topic> topics) {
        this.client = client;
        this.directory = new TopicDirectory(topics);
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
        return true;
    }

    /** The groups that were added, ordered by id. */
    List<Group> groups() {
        return groups(partition -> true);
    }

    /** Like {@link #groups()}, with their progress in only some partitions. */
    List<Group> groups(Predicate<TopicPartition> wanted) {
        Set<TopicPartition> partitions = new TreeSet<>();
        found.values().forEach(group -> partitions.addAll(group.partitions().keySet()));
        partitions.removeIf(wanted.negate());
        Map<TopicPartition, Long> ends = new Offsets(client).available(directory, partitions, Topics.LATEST);
        return found.values().stream()
                .map(group -> describe(group, ends, wanted))
                .toList();
    }

    private static Group describe(Collected group, Map<TopicPartition, Long> ends, Predicate<TopicPartition> wanted) {
        List<Progress> progress = new ArrayList<>();
        group.partitions().forEach((partition, owners) -> {
            Long end = ends.get(partition);
            progress.add(
                    new Progress(partition, group.offsets().get(partition), end, group.lag(partition, end), owners));
        });
        progress.removeIf(one -> !wanted.test(one.partition()));
        Membership membership = group.membership();
        return new Group(
                membership.group(),
                group.type(),
                membership.state(),
                membership.protocol(),
                membership.members(),
                progress);
    }
}
