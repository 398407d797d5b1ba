package io.flotilla.client.groups;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The topology of a streams group, as one of its members described it. Names are the member's own text, and edges may be missing or
 * form cycles.
 *
 * @param parts the subtopologies, then the global stores; none if no member has described them
 * @param withheld whether there is a description, but it names a topic that the client may not describe
 */
@NullMarked
public record ProcessorGraph(List<Part> parts, boolean withheld) {
    private static final byte ERROR = 2;

    /** What a node does. */
    public enum Kind {
        SOURCE,
        PROCESSOR,
        SINK
    }

    /** Nodes that run in one task. */
    public record Part(String title, List<Node> nodes) {}

    /**
     * A step in the processing.
     *
     * @param uses the topics that a source reads or a sink writes, or the stores of a processor
     * @param successors the names of the nodes that get its records
     */
    public record Node(String name, Kind kind, List<String> uses, List<String> successors) {}

    /** Asks the coordinator of a streams group. Failures are {@link io.flotilla.client.ClientException}s. */
    public static ProcessorGraph of(KafkaClient client, String group) {
        return client.retrying(() -> {
            int coordinator = client.coordinator(group);
            if (!client.offers(coordinator, ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE)) {
                return new ProcessorGraph(List.of(), false);
            }
            var request = new StreamsGroupDescribeRequest(List.of(group), false, true);
            var answer = client.call(coordinator, request).groups().get(0);
            client.check(
                    answer.errorCode(),
                    "describing group " + group,
                    answer.errorMessage(),
                    Operation.DESCRIBE.onGroup(group));
            var description = answer.topologyDescription();
            return new ProcessorGraph(
                    description == null ? List.of() : parts(description), answer.topologyDescriptionStatus() == ERROR);
        });
    }

    private static List<Part> parts(StreamsGroupDescribeResponse.TopologyDescription description) {
        return Stream.concat(
                        description.subtopologies().stream()
                                .map(each -> part("Subtopology " + each.subtopologyId(), each.nodes())),
                        description.globalStores().stream()
                                .map(each -> part("Global store", List.of(each.source(), each.processor()))))
                .toList();
    }

    private static Part part(String title, List<StreamsGroupDescribeResponse.Node> nodes) {
        return new Part(title, nodes.stream().map(ProcessorGraph::node).toList());
    }

    private static Node node(StreamsGroupDescribeResponse.Node node) {
        return switch (node.nodeType()) {
            case 1 -> new Node(node.name(), Kind.SOURCE, node.sourceTopics(), node.successors());
            case 3 ->
                new Node(
                        node.name(),
                        Kind.SINK,
                        Stream.ofNullable(node.sinkTopic()).toList(),
                        node.successors());
            default -> new Node(node.name(), Kind.PROCESSOR, node.stores(), node.successors());
        };
    }
}
