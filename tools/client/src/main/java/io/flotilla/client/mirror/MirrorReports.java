package io.flotilla.client.mirror;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.DescribeMirrorsResponse.Group;
import io.flotilla.wire.message.DescribeMirrorsResponse.Link;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import io.flotilla.wire.message.DescribeMirrorsResponse.Topic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** Merges the brokers' answers to DescribeMirrors. Each broker reports only the partitions that it leads. */
public final class MirrorReports {
    private final BiPredicate<TopicPartition, Integer> current;

    private MirrorReports(BiPredicate<TopicPartition, Integer> current) {
        this.current = current;
    }

    /**
     * Returns the links by name.
     *
     * @param reports the links of all answers
     * @param current whether a partition's leader of this epoch may still lead; a deposed leader's figures are out of date
     */
    public static List<MirrorLink> merge(List<Link> reports, BiPredicate<TopicPartition, Integer> current) {
        return reports.stream().collect(groupingBy(Link::name, TreeMap::new, toList())).values().stream()
                .map(new MirrorReports(current)::link)
                .toList();
    }

    private MirrorLink link(List<Link> reports) {
        Link best = reports.stream()
                .max(Comparator.comparing(Link::coordinating).thenComparingLong(Link::lastSyncMs))
                .orElseThrow();
        List<MirrorTopic> topics = reports.stream()
                .flatMap(report -> report.topics().stream())
                .collect(groupingBy(Topic::name, TreeMap::new, toList()))
                .values()
                .stream()
                .map(this::topic)
                .toList();
        Map<String, Group> groups = new TreeMap<>();
        reports.forEach(report -> report.groups().forEach(group -> groups.put(group.groupId(), group)));
        return new MirrorLink(
                best.name(),
                best.sourceClusterId(),
                best.topicPattern(),
                best.groupPattern(),
                best.acls(),
                best.bytesPerSecond() > 0 ? best.bytesPerSecond() : null,
                best.paused(),
                best.deleted(),
                best.followed(),
                best.coordinating(),
                best.problem(),
                MirrorPartition.known(best.lastSyncMs()),
                best.copiedGroups(),
                best.notices(),
                best.hazards(),
                topics,
                List.copyOf(groups.values()));
    }

    private MirrorTopic topic(List<Topic> reports) {
        // Brokers learn of a change moments apart. A topic counts as promoted only when all agree.
        Topic earliest =
                reports.stream().min(Comparator.comparingInt(Topic::stage)).orElseThrow();
        MirrorStage stage = MirrorStage.of(earliest.stage());
        Map<Integer, Partition> newest = new HashMap<>();
        reports.stream()
                .flatMap(report -> report.partitions().stream())
                .forEach(report ->
                        newest.merge(report.partition(), report, (a, b) -> a.leaderEpoch() >= b.leaderEpoch() ? a : b));
        int count = reports.stream().mapToInt(Topic::partitionCount).max().orElseThrow();
        MirrorState unreported = stage == MirrorStage.PROMOTED ? MirrorState.PROMOTED : MirrorState.UNKNOWN;
        List<MirrorPartition> partitions = IntStream.range(0, count)
                .mapToObj(number -> {
                    TopicPartition id = new TopicPartition(earliest.name(), number);
                    Partition report = newest.get(number);
                    return report != null && current.test(id, report.leaderEpoch())
                            ? MirrorPartition.of(id, report)
                            : MirrorPartition.unreported(id, unreported);
                })
                .toList();
        long cutMs = reports.stream().mapToLong(Topic::cutMs).max().orElseThrow();
        return new MirrorTopic(
                earliest.name(), earliest.sourceClusterId(), stage, partitions, MirrorPartition.known(cutMs));
    }
}
