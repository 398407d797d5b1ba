package io.flotilla.broker.features.cluster;

import io.flotilla.broker.api.admin.AlterConfigsHandler;
import io.flotilla.broker.api.admin.BrokerLoggers;
import io.flotilla.broker.api.admin.CordonTargets;
import io.flotilla.broker.api.admin.IncrementalAlterConfigsHandler;
import io.flotilla.broker.api.admin.PauseGuard;
import io.flotilla.broker.api.admin.SourceTopics;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.LogLevels;
import io.flotilla.broker.internaltopic.CoordinatorClient;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.sharestate.ShareOffsets;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Answers the requests that change settings. */
@NullMarked
public final class ConfigComponent implements Component {
    private static final long SURVEY_TIMEOUT_MS = 5_000;

    private final List<Handler<?, ?>> handlers;

    public ConfigComponent(
            BrokerParts parts, MetadataLeader leader, ShareOffsets shareOffsets, CoordinatorClient groupCoordinator) {
        SourceTopics sources =
                new SourceTopics(group -> shareOffsets.list(group).thenApply(Map::keySet));
        CordonTargets cordons = new CordonTargets(() -> parts.controller()
                .askAll(
                        parts.metadata().image().brokers().keySet(),
                        ApiKey.DESCRIBE_LOG_DIRS,
                        new DescribeLogDirsRequest(List.of(), false),
                        SURVEY_TIMEOUT_MS));
        PauseGuard pauses = new PauseGuard(
                group -> groupCoordinator.call(
                        group,
                        ApiKey.DESCRIBE_GROUP_PAUSE,
                        new DescribeGroupPauseRequest(group),
                        DescribeGroupPauseResponse::errorCode),
                parts.metadata(),
                parts.environment().clock());
        BrokerLoggers loggers = new BrokerLoggers(parts.config().nodeId(), LogLevels.find());
        this.handlers = List.of(
                new AlterConfigsHandler(leader, sources, cordons, pauses),
                new IncrementalAlterConfigsHandler(leader, sources, cordons, pauses, loggers));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return handlers;
    }
}
