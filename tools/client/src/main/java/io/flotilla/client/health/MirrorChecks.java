package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorReports;
import io.flotilla.client.mirror.MirrorState;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The findings about mirror links. Other checks report the partitions that have no leader. */
final class MirrorChecks {
    private static final int MAX_NAMES = 10;

    private MirrorChecks() {}

    static Stream<Finding> links(ClusterState cluster) {
        return MirrorReports.merge(cluster.mirrorReports(), (partition, epoch) -> true).stream()
                .filter(link -> !link.deleted())
                .flatMap(MirrorChecks::link);
    }

    static Stream<Finding> closedTopics(ClusterState cluster) {
        List<String> names = cluster.brokers().stream()
                .flatMap(broker -> broker.status().closedTopics().stream())
                .distinct()
                .toList();
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(new Finding(
                        Kind.TOPIC_CLOSED, "A standby has taken over, so these topics refuse writes: " + some(names)));
    }

    private static Stream<Finding> link(MirrorLink link) {
        String name = "Mirror link " + link.name();
        Stream<Finding> own = link.paused()
                ? Stream.of(new Finding(Kind.MIRROR_PAUSED, name + " is paused"))
                : Stream.ofNullable(link.problem())
                        .map(problem -> new Finding(Kind.MIRROR_LINK_FAILING, name + " is failing: " + problem));
        return Stream.of(
                        own,
                        link.returnProblem().stream()
                                .map(problem -> new Finding(Kind.MIRROR_RETURN_BEHIND, name + ": " + problem)),
                        hazards(
                                link,
                                "late_records",
                                Kind.MIRROR_SOURCE_IN_USE,
                                "the source has received records for promoted topics"),
                        hazards(
                                link,
                                "late_commits",
                                Kind.MIRROR_SOURCE_IN_USE,
                                "groups have read promoted topics at the source"),
                        hazards(
                                link,
                                "open_source",
                                Kind.MIRROR_SOURCE_OPEN,
                                "the source refuses to close topics that failed over"),
                        hazards(link, "split_group", Kind.MIRROR_GROUP_SPLIT, "groups have worked on both clusters"),
                        hazards(link, "waiting_topic", Kind.MIRROR_INCOMPLETE, "topics have no mirror"),
                        hazards(link, "no_cut", Kind.MIRROR_CUT_MISSING, "it reaches no new cut"),
                        hazards(link, "missing_denial", Kind.MIRROR_INCOMPLETE, "denials are not copied"),
                        PartitionChecks.about(
                                Kind.MIRROR_STOPPED, name + " has stopped copying", in(link, MirrorState.STOPPED)),
                        PartitionChecks.about(
                                Kind.MIRROR_SOURCE_UNAVAILABLE,
                                name + " cannot read from its source",
                                in(link, MirrorState.SOURCE_UNAVAILABLE)))
                .flatMap(Function.identity());
    }

    private static Stream<Finding> hazards(MirrorLink link, String hazardKind, Kind kind, String what) {
        List<String> names = link.hazards().stream()
                .filter(hazard -> hazard.kind().equals(hazardKind))
                .map(DescribeMirrorsResponse.Hazard::name)
                .toList();
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(new Finding(kind, "Mirror link %s: %s: %s".formatted(link.name(), what, some(names))));
    }

    /** Does not count the rest, because the brokers' lists are cut too. */
    private static String some(List<String> names) {
        return names.size() > MAX_NAMES
                ? String.join(", ", names.subList(0, MAX_NAMES)) + " and more"
                : String.join(", ", names);
    }

    private static List<String> in(MirrorLink link, MirrorState state) {
        return link.partitions()
                .filter(partition -> partition.state() == state)
                .map(partition -> partition.id().toString())
                .toList();
    }
}
