package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import java.util.List;

/**
 * The coordinator's answer to a heartbeat.
 *
 * @param response lacks the statuses, to which the handler may add why topics cannot be created
 * @param toCreate the internal topics that the handler creates with the member's rights
 */
public record HeartbeatResult(
        StreamsGroupHeartbeatResponse.Builder response,
        List<Status> statuses,
        List<CreateTopicsRequest.Topic> toCreate) {}
