package io.flotilla.broker.features.cluster;

import io.flotilla.broker.api.admin.BrokerLoggers;
import io.flotilla.broker.api.admin.DescribeClusterHandler;
import io.flotilla.broker.api.admin.DescribeConfigsHandler;
import io.flotilla.broker.api.admin.DescribeTopicPartitionsHandler;
import io.flotilla.broker.api.admin.ListConfigResourcesHandler;
import io.flotilla.broker.api.admin.MetadataHandler;
import io.flotilla.broker.api.security.DescribeAclsHandler;
import io.flotilla.broker.api.security.ExplainAccessHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.LogLevels;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.UpToDateHandler;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The APIs that describe the cluster, which every broker answers from its own metadata image. */
@NullMarked
public final class DescribeComponent implements Component {
    private final BrokerParts parts;

    public DescribeComponent(BrokerParts parts) {
        this.parts = parts;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        BrokerConfig config = parts.config();
        ClusterView view = parts.view();
        MetadataHandler metadataHandler = new MetadataHandler(
                view,
                parts.topicCreator(),
                parts::controllerFor,
                config.get(BrokerProperties.AUTO_CREATE_TOPICS),
                parts.audit());
        return List.of(
                parts.upToDate(new DescribeAclsHandler(parts.metadata(), AuthorizerConfig.isOn(config))),
                new UpToDateHandler<>(
                        new ExplainAccessHandler(config, parts.authorizer()),
                        parts.assignments()::refreshed,
                        (context, request) -> ExplainAccessHandler.asksForDecision(request)),
                new UpToDateHandler<>(metadataHandler, parts.assignments()::refreshed, metadataHandler::asksForMore),
                parts.upToDate(new DescribeClusterHandler(view)),
                parts.upToDate(new DescribeTopicPartitionsHandler(
                        view, config.get(BrokerProperties.MAX_DESCRIBED_PARTITIONS))),
                parts.upToDate(new DescribeConfigsHandler(
                        config, parts.metadata(), new BrokerLoggers(config.nodeId(), LogLevels.find()))),
                parts.upToDate(new ListConfigResourcesHandler(view)));
    }
}
