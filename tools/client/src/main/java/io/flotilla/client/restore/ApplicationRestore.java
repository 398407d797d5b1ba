package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.restore.ApplicationPlan.Copy;
import io.flotilla.client.restore.ApplicationPlan.LiveTopic;
import io.flotilla.client.restore.ApplicationPlan.Start;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes one application of this cluster back to a cut. Its outputs and state topics return under new names, and a new group gets its
 * offsets. It changes nothing that exists, and can be repeated. For one thread.
 *
 * <p>The offsets in the inputs come first. So a new topic without them belongs to another restore, and offsets that have moved before
 * all topics exist show that the application started too early.
 */
@NullMarked
public final class ApplicationRestore {
    private static final int MAX_REFUSALS = 20;
    private static final int MAX_NAMED_PARTITIONS = 5;

    private final Restore restore;
    private final KafkaClient client;
    private final Application application;

    /** A topic that returns under a new name. State is a changelog or a repartition topic. */
    public record RestoredTopic(String newName, boolean isState, Restore.Result result) {}

    /**
     * A partition that the new group reads in place.
     *
     * @param oldOffset where the old group is now; null if it has no offset
     */
    public record Input(
            TopicPartition partition, long offset, @Nullable Long oldOffset) {}

    /**
     * What the restore did, or would do.
     *
     * @param finishedEarlier whether an earlier run had created all topics
     */
    public record Report(List<RestoredTopic> topics, List<Input> inputs, boolean finishedEarlier) {}

    /** The options of {@code restore} must have a time. */
    public ApplicationRestore(Restore restore, Application application) {
        this.restore = restore;
        this.client = restore.client;
        this.application = application;
    }

    /** Throws {@link ClientException}. If the result would be wrong, it does so before it changes anything, also in a dry run. */
    public Report run() {
        DescribeCutResponse cut = restore.chooseCut(Cuts.OWN, List.of(application.group()));
        ApplicationPlan.Now now = readNow(cut);
        ApplicationPlan plan = new ApplicationPlan(application, cut, now);
        refuse(plan.refusals);

        List<String> refusals = new ArrayList<>();
        List<RestoredTopic> topics = new ArrayList<>();
        for (Copy copy : plan.copies) {
            try {
                topics.add(new RestoredTopic(
                        copy.newName(), copy.isState(), rescue(copy).preview(source(cut, copy))));
            } catch (ClientException e) {
                refusals.add(e.getMessage());
            }
        }
        boolean finished = refusals.isEmpty()
                && topics.stream().allMatch(topic -> topic.result().existed());
        refusals.addAll(restore.problems());
        if (!finished) {
            refusals.addAll(plan.lostInput);
            if (!plan.undecided.isEmpty()) {
                refusals.add(
                        ("group %s had no offset in %s at the cut, so its auto.offset.reset decides whether it reads the older"
                                        + " records; name that with --reset-policy earliest or --reset-policy latest")
                                .formatted(application.group(), names(plan.undecided)));
            }
        }
        conflict(plan, topics, finished).ifPresent(refusals::add);
        refuse(refusals);
        warn(plan);

        if (!restore.isDryRun()) {
            apply(cut, plan);
        }
        Map<TopicPartition, Long> old = Objects.requireNonNullElse(now.offsets(), Map.of());
        List<Input> inputs = new ArrayList<>();
        plan.inputs.forEach((partition, start) -> inputs.add(new Input(partition, start.offset(), old.get(partition))));
        return new Report(topics, inputs, finished);
    }

    private ApplicationPlan.Now readNow(DescribeCutResponse cut) {
        Groups groups = new Groups(client);
        Optional<Group> old = groups.find(application.group());
        Optional<Map<TopicPartition, Long>> offsets = old.map(ApplicationRestore::offsets);
        boolean commits = old.isPresent() && old.get().type() != GroupType.SHARE;
        Set<String> read = new HashSet<>();
        ApplicationPlan.offsetsAt(cut).keySet().forEach(partition -> read.add(partition.topic()));
        offsets.orElse(Map.of()).keySet().forEach(partition -> read.add(partition.topic()));

        List<MetadataResponse.Topic> existing = new Topics(client).existing(read);
        List<TopicPartition> partitions = new TopicDirectory(existing).partitions();
        SortedMap<TopicPartition, Long> starts = new Offsets(client).at(partitions, new Position.Start());
        SortedMap<TopicPartition, Long> ends = new Offsets(client).at(partitions, new Position.End());
        Map<String, LiveTopic> topics = new HashMap<>();
        for (MetadataResponse.Topic topic : existing) {
            topics.put(
                    topic.name(),
                    new LiveTopic(
                            topic.topicId(),
                            List.copyOf(of(topic.name(), starts).values()),
                            List.copyOf(of(topic.name(), ends).values()),
                            commits ? groupStarts(topic) : StartRuns.NONE));
        }
        return new ApplicationPlan.Now(
                groups.list().stream().map(Groups.Listed::id).collect(Collectors.toSet()),
                offsets.orElse(null),
                topics);
    }

    private StartRuns groupStarts(MetadataResponse.Topic topic) {
        String group = application.group();
        CommittedOffsets.Positions positions = client.retrying(
                        () -> new CommittedOffsets(client, client.coordinator(group))
                                .positions(List.of(group), topic.name(), new TopicDirectory(List.of(topic))))
                .get(group);
        return positions == null ? StartRuns.NONE : positions.starts();
    }

    private static String names(Set<TopicPartition> partitions) {
        int hidden = partitions.size() - MAX_NAMED_PARTITIONS;
        return partitions.stream()
                        .limit(MAX_NAMED_PARTITIONS)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "))
                + (hidden > 0 ? " and " + hidden + " more" : "");
    }

    private static <T> SortedMap<TopicPartition, T> of(String topic, SortedMap<TopicPartition, T> all) {
        return all.subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE));
    }

    private static Map<TopicPartition, Long> offsets(Group group) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        for (Group.Progress progress : group.partitions()) {
            if (progress.offset() != null) {
                offsets.put(progress.partition(), progress.offset());
            }
        }
        return offsets;
    }

    /** Tells an earlier run of this restore from anything else that uses the new names. */
    private Optional<String> conflict(ApplicationPlan plan, List<RestoredTopic> topics, boolean finished) {
        Optional<Group> group = new Groups(client).find(application.newGroup());
        Map<TopicPartition, Long> offsets =
                group.map(ApplicationRestore::offsets).orElse(Map.of());
        if (offsets.isEmpty() && !plan.inputs.isEmpty()) {
            for (RestoredTopic topic : topics) {
                if (topic.result().existed()) {
                    return Optional.of(
                            "topic %s is from an earlier restore, and may have newer records; choose another name"
                                    .formatted(topic.newName()));
                }
            }
        }
        boolean isAsPlanned = offsets.entrySet().stream().allMatch(offset -> {
            Start start = plan.inputs.getOrDefault(offset.getKey(), plan.ownInputs.get(offset.getKey()));
            return start != null && start.offset() == offset.getValue();
        });
        boolean hasMembers = group.isPresent() && !group.get().members().isEmpty();
        return finished || (isAsPlanned && !hasMembers)
                ? Optional.empty()
                : Optional.of("group %s has %s; choose another name with --as"
                        .formatted(application.newGroup(), hasMembers ? "members" : "other offsets than the cut's"));
    }

    private static void refuse(List<String> refusals) {
        if (!refusals.isEmpty()) {
            int hidden = refusals.size() - MAX_REFUSALS;
            throw ClientException.fatal(refusals.stream().limit(MAX_REFUSALS).collect(Collectors.joining("\n"))
                    + (hidden > 0 ? "\nand " + hidden + " more" : "")
                    + "\nNothing was restored.");
        }
    }

    private void warn(ApplicationPlan plan) {
        if (!plan.unread.isEmpty()) {
            restore.warnings()
                    .add(
                            "group %s has never committed in %s, so %s begins there at the cut; if it must read the older records, add --reset-policy earliest"
                                    .formatted(application.group(), names(plan.unread), application.newGroup()));
        }
        plan.ofOtherGroups.forEach((topic, owner) -> restore.warnings()
                .add("topic %s is left out, because its name fits group %s; if it is state of %s, add --output %s=%s"
                        .formatted(
                                topic,
                                owner,
                                application.group(),
                                topic,
                                application.newGroup()
                                        + topic.substring(application.group().length()))));
        new Configs(client)
                .ofTopics(topicsOf(plan.inputs), List.of("cleanup.policy"))
                .forEach((topic, settings) -> {
                    if (settings.getOrDefault("cleanup.policy", "").contains("compact")) {
                        restore.warnings()
                                .add("input " + topic
                                        + " is compacted, so the application may read only a key's newest value again");
                    }
                });
    }

    private static List<String> topicsOf(Map<TopicPartition, Start> starts) {
        return starts.keySet().stream().map(TopicPartition::topic).distinct().toList();
    }

    /** The topics that the group reads come first, so that the last step creates a topic wherever it can. */
    private void apply(DescribeCutResponse cut, ApplicationPlan plan) {
        topicsOf(plan.inputs).forEach(topic -> commit(topic, plan.inputs));
        Map<Boolean, List<Copy>> byReading = plan.copies.stream()
                .collect(Collectors.partitioningBy(
                        copy -> !of(copy.newName(), plan.ownInputs).isEmpty()));
        for (Copy copy : byReading.getOrDefault(true, List.of())) {
            rescue(copy).run(source(cut, copy));
            commit(copy.newName(), plan.ownInputs);
        }
        byReading.getOrDefault(false, List.of()).forEach(copy -> rescue(copy).run(source(cut, copy)));
    }

    /** Leaves the offsets that the new group has already. */
    private void commit(String topic, SortedMap<TopicPartition, Start> starts) {
        List<Offset> offsets = of(topic, starts).entrySet().stream()
                .map(start -> Offset.builder()
                        .group(application.newGroup())
                        .partition(start.getKey().partition())
                        .offset(start.getValue().offset())
                        .metadata(start.getValue().metadata())
                        .build())
                .toList();
        OffsetRestore target = new OffsetRestore(client, new Topics(client).describe(topic));
        client.retry(() -> target.restore(application.newGroup(), offsets));
    }

    private Rescue rescue(Copy copy) {
        return Rescue.withSettings(restore, copy.newName());
    }

    private static Topic source(DescribeCutResponse cut, Copy copy) {
        return Topic.builder()
                .clusterId(cut.clusterId())
                .backupId(cut.backupId())
                .topicId(copy.source().topicId())
                .name(copy.source().name())
                .own(true)
                .build();
    }
}
