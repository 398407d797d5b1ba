package io.flotilla.broker.group.streams.topology;

import static io.flotilla.broker.group.streams.topology.Topologies.internal;
import static io.flotilla.broker.group.streams.topology.Topologies.reading;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LayoutTest {
    /** Listed against the flow, so that one pass cannot resolve the counts. */
    private static final Topology CHAIN = topology(
            repartitioned("a", "second", 0).stateChangelogTopics(List.of(internal("log", 0))),
            repartitioned("b", "first", 0).repartitionSinkTopics(List.of("second")),
            reading("c", "small", "large").repartitionSinkTopics(List.of("first")));

    @Test
    void internalTopicsInheritTheHighestCountUpstream() {
        Layout.Blocked layout = blocked(CHAIN, Map.of("small", 2, "large", 5, "first", 5));

        assertThat(layout.status().code()).isEqualTo(Status.Code.MISSING_INTERNAL_TOPICS);
        assertThat(counts(layout)).isEqualTo(Map.of("second", 5, "log", 5));
        assertThat(layout.toCreate()).allSatisfy(topic -> {
            assertThat(topic.replicationFactor()).isEqualTo((short) -1);
            assertThat(topic.configs()).containsExactly(new CreateTopicsRequest.Config("segment.ms", "1000"));
        });
    }

    @Test
    void withAllTopicsThereIsATaskForEachPartition() {
        Layout layout = layout(CHAIN, Map.of("small", 2, "large", 5, "first", 5, "second", 5, "log", 5));

        assertThat(((Layout.Ready) layout).subtopologies())
                .containsExactly(
                        new Layout.Tasks("a", 5, true),
                        new Layout.Tasks("b", 5, false),
                        new Layout.Tasks("c", 5, false));
    }

    @Test
    void nothingIsCreatedWhileASourceIsMissingOrATopicHasTheWrongCount() {
        assertThat(blocked(CHAIN, Map.of("small", 2)))
                .isEqualTo(new Layout.Blocked(Status.Code.MISSING_SOURCE_TOPICS, "Source topics large are missing."));
        assertThat(blocked(CHAIN, Map.of("small", 2, "large", 5, "log", 4)))
                .isEqualTo(new Layout.Blocked(
                        Status.Code.INCORRECTLY_PARTITIONED_TOPICS,
                        "Internal topic log has 4 partitions, but the topology needs 5."));
    }

    @Test
    void aRepartitionTopicAdaptsToTheTopicThatItIsJoinedWith() {
        assertThat(counts(blocked(join(0), Map.of("stream", 8, "table", 3)))).isEqualTo(Map.of("rekeyed", 3));
        assertThat(blocked(join(4), Map.of("stream", 8, "table", 3)).status().detail())
                .endsWith("table has 3, rekeyed has 4.");
    }

    @Test
    void joinedRepartitionTopicsFollowAFixedOneOrElseTheLargest() {
        assertThat(counts(blocked(joinOfRepartitions(0), Map.of("x", 2, "y", 6))))
                .isEqualTo(Map.of("left", 6, "right", 6));
        assertThat(counts(blocked(joinOfRepartitions(3), Map.of("x", 2, "y", 6))))
                .isEqualTo(Map.of("left", 3, "right", 3));
    }

    @Test
    void joinedSourcesMustMatch() {
        Topology topology = topology(reading("0", "x", "y").copartitionGroups(joined(List.of(0, 1), List.of())));

        assertThat(layout(topology, Map.of("x", 2, "y", 2))).isInstanceOf(Layout.Ready.class);
        assertThat(blocked(topology, Map.of("x", 2, "y", 3)).status().code())
                .isEqualTo(Status.Code.INCORRECTLY_PARTITIONED_TOPICS);
    }

    @Test
    void invalidTopologiesAreRecognized() {
        assertThat(problem(reading("0", "__consumer_offsets"))).contains("internal topic");
        assertThat(problem(reading("0", "a/b"))).contains("a/b");
        assertThat(problem(reading("0"))).contains("no source");
        assertThat(problem(reading("0", "x"), reading("0", "y"))).contains("same id");
        assertThat(problem(reading("0", "x"), reading("1", "x"))).contains("more than once");
        assertThat(problem(reading("0", "x").stateChangelogTopics(List.of(internal("log", 2)))))
                .contains("Changelog topic log");
        assertThat(problem(repartitioned("0", "r", -1))).contains("negative");
        assertThat(problem(repartitioned("0", "r", 0).repartitionSinkTopics(List.of("r"))))
                .contains("No source topic leads");
        assertThat(problem(reading("0", "x").copartitionGroups(joined(List.of(1), List.of()))))
                .contains("copartition group");
    }

    private static Topology join(int fixedPartitions) {
        return topology(
                reading("0", "stream").repartitionSinkTopics(List.of("rekeyed")),
                repartitioned("1", "rekeyed", fixedPartitions)
                        .sourceTopics(List.of("table"))
                        .copartitionGroups(joined(List.of(0), List.of(0))));
    }

    private static Topology joinOfRepartitions(int leftPartitions) {
        return topology(
                reading("0", "x").repartitionSinkTopics(List.of("left")),
                reading("1", "y").repartitionSinkTopics(List.of("right")),
                reading("2")
                        .repartitionSourceTopics(List.of(internal("left", leftPartitions), internal("right", 0)))
                        .copartitionGroups(joined(List.of(), List.of(0, 1))));
    }

    private static List<CopartitionGroup> joined(List<Integer> sources, List<Integer> repartitions) {
        return List.of(new CopartitionGroup(
                sources.stream().map(Integer::shortValue).toList(),
                List.of(),
                repartitions.stream().map(Integer::shortValue).toList()));
    }

    private static Subtopology.Builder repartitioned(String id, String topic, int partitions) {
        return reading(id).repartitionSourceTopics(List.of(internal(topic, partitions)));
    }

    private static Topology topology(Subtopology.Builder... subtopologies) {
        return Topology.of(Topologies.topology(subtopologies));
    }

    private static String problem(Subtopology.Builder... subtopologies) {
        return TopologyRules.problem(topology(subtopologies)).orElseThrow();
    }

    private static Layout layout(Topology topology, Map<String, Integer> existing) {
        assertThat(TopologyRules.problem(topology)).isEmpty();
        return Layout.of(topology, topic -> existing.getOrDefault(topic, 0));
    }

    private static Layout.Blocked blocked(Topology topology, Map<String, Integer> existing) {
        return (Layout.Blocked) layout(topology, existing);
    }

    private static Map<String, Integer> counts(Layout.Blocked layout) {
        return layout.toCreate().stream()
                .collect(Collectors.toMap(CreateTopicsRequest.Topic::name, CreateTopicsRequest.Topic::numPartitions));
    }
}
