package io.flotilla.broker.features.coordinators;

import io.flotilla.broker.api.group.StreamsGroupCalls;
import io.flotilla.broker.api.group.StreamsGroupDescribeHandler;
import io.flotilla.broker.api.group.StreamsGroupHeartbeatHandler;
import io.flotilla.broker.api.group.StreamsTopicCreator;
import io.flotilla.broker.api.group.StreamsTopologyDescriptionHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.group.streams.StreamsGroups;
import io.flotilla.broker.lag.LagProbe;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.UpToDateHandler;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Streams groups (KIP-1071), as one more type of group on the coordinators of {@link GroupComponent}. */
@NullMarked
public final class StreamsGroupComponent implements Component {
    private final BrokerParts parts;
    private final StreamsGroupCalls calls;

    public StreamsGroupComponent(BrokerParts parts, GroupComponent groups) {
        BrokerConfig config = parts.config();
        this.parts = parts;
        this.calls = new StreamsGroupCalls(groups.coordinators(), parts.gate(Feature.STREAMS_GROUPS, 1));
        GroupConfigs configs = new GroupConfigs(config);
        int maxSize = config.get(GroupProperties.STREAMS_MAX_SIZE);
        Counter rebalances = parts.metrics()
                .counter(
                        "flotilla_streams_group_rebalances", "Assignments of streams groups that this broker computed");
        LagProbe probe = new LagProbe(parts.view(), parts.leaders(), parts.controller(), parts.metadataLoop());
        groups.addType(context -> new StreamsGroups(context, configs, maxSize, rebalances, probe::highWatermarks));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        StreamsTopicCreator topics = new StreamsTopicCreator(
                parts.topicCreator(),
                parts::controllerFor,
                parts.audit(),
                parts.environment().clock());
        return List.of(
                // A join waits for current metadata, because a client soon gives up on source topics that seem missing.
                new UpToDateHandler<>(
                        new StreamsGroupHeartbeatHandler(calls, topics),
                        parts.assignments()::refreshed,
                        (context, request) -> request.memberEpoch() == 0),
                new StreamsGroupDescribeHandler(calls),
                new StreamsTopologyDescriptionHandler(calls));
    }
}
