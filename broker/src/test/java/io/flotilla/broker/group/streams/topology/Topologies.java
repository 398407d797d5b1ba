package io.flotilla.broker.group.streams.topology;

import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import java.util.List;
import java.util.stream.Stream;

/** Topologies as members send them. */
public final class Topologies {
    /** One stateful subtopology, {@code 0}, that reads {@code in} and logs to {@code log}. */
    public static final StreamsGroupHeartbeatRequest.Topology COUNTER =
            topology(reading("0", "in").stateChangelogTopics(List.of(internal("log", 0))));

    private Topologies() {}

    public static StreamsGroupHeartbeatRequest.Topology topology(Subtopology.Builder... subtopologies) {
        return new StreamsGroupHeartbeatRequest.Topology(
                0, Stream.of(subtopologies).map(Subtopology.Builder::build).toList());
    }

    public static Subtopology.Builder reading(String id, String... sources) {
        return Subtopology.builder().subtopologyId(id).sourceTopics(List.of(sources));
    }

    public static TopicInfo internal(String name, int partitions) {
        return new TopicInfo(
                name, partitions, (short) 0, List.of(new StreamsGroupHeartbeatRequest.KeyValue("segment.ms", "1000")));
    }
}
