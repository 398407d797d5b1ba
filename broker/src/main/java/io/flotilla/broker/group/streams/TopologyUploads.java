package io.flotilla.broker.group.streams;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.Node;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.stream.Stream;

/** Asks one member of a group at a time to describe its topology (KIP-1331), and stores the answer. Runs on the partition's loop. */
final class TopologyUploads {
    /** Half of the default limit of a batch, and enough for some 4,000 processors. */
    static final int MAX_BYTES = 512 << 10;

    private static final long FIRST_RETRY_MS = 30_000;
    private static final long LAST_RETRY_MS = 3_600_000;

    private static final byte SOURCE = 1;
    private static final byte PROCESSOR = 2;
    private static final byte SINK = 3;

    private final Backoff backoff = new Backoff(FIRST_RETRY_MS, LAST_RETRY_MS);

    /** Whether the stored description may be that of an earlier version of the application. */
    private boolean outdated;

    private long nextMs = Long.MIN_VALUE;

    /** Notes that an empty group got a member. An application can change its processors without changing its topics. */
    void restarted() {
        outdated = true;
        nextMs = Long.MIN_VALUE;
        backoff.reset();
    }

    /** Returns whether to ask the member whose heartbeat this is. After a yes, it waits ever longer for the upload. */
    boolean ask(Application application, long nowMs) {
        if ((application.description() != null && !outdated) || nowMs < nextMs) {
            return false;
        }
        nextMs = nowMs + backoff.nextMs();
        return true;
    }

    /** Checks what does not depend on the group. */
    static void check(StreamsGroupTopologyDescriptionUpdateRequest request) {
        CoordinatorException.require(!request.groupId().isEmpty(), "The group id must not be empty.");
        CoordinatorException.require(!request.memberId().isEmpty(), "The member id must not be empty.");
    }

    /** Stores a member's upload, unless the group has the same description. */
    void store(Change<Application, ?, ?> change, StreamsGroupTopologyDescriptionUpdateRequest request) {
        change.group().requireMember(request.memberId());
        Application application = change.group().state();
        Topology topology = application.topology();
        CoordinatorException.require(
                topology != null && topology.epoch() == request.topologyEpoch(),
                "Topology epoch " + request.topologyEpoch() + " is not the group's.");
        int bytes = request.size((short) 0);
        if (bytes > MAX_BYTES) {
            nextMs = Long.MAX_VALUE; // The other members have the same topology.
            throw new CoordinatorException(
                    ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
                    "The description has %d bytes, and a group stores at most %d. The application runs without it."
                            .formatted(bytes, MAX_BYTES));
        }
        TopologyDescription description = request.topologyDescription();
        CoordinatorException.require(
                nodes(description).allMatch(node -> node.nodeType() >= SOURCE && node.nodeType() <= SINK),
                "A node's type must be 1 (source), 2 (processor) or 3 (sink).");
        CoordinatorException.require(
                description.globalStores().stream()
                        .allMatch(store -> store.source().nodeType() == SOURCE
                                && store.processor().nodeType() == PROCESSOR),
                "A global store must consist of a source and a processor.");
        var stored = application.description();
        if (stored == null || !stored.topologyDescription().equals(description)) {
            change.put(StreamsFormat.DESCRIPTION, null, request);
            change.requireHeap();
        }
        outdated = false;
    }

    static Stream<Node> nodes(TopologyDescription description) {
        return Stream.concat(
                description.subtopologies().stream().flatMap(subtopology -> subtopology.nodes().stream()),
                description.globalStores().stream().flatMap(store -> Stream.of(store.source(), store.processor())));
    }
}
