package io.flotilla.broker.api.admin;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListConfigResourcesResponse;
import io.flotilla.wire.message.ListConfigResourcesResponse.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * ListConfigResources (KIP-1142): what can be configured. v0 asks for client metrics only; in v1 no
 * types means all of them.
 */
public final class ListConfigResourcesHandler
        implements Handler<ListConfigResourcesRequest, ListConfigResourcesResponse> {
    private static final List<Byte> OTHER_TYPES =
            List.of(ConfigResource.TOPIC, ConfigResource.GROUP, ConfigResource.CLIENT_METRICS);

    private static final List<Byte> BROKER_TYPES = List.of(ConfigResource.BROKER, ConfigResource.BROKER_LOGGER);

    private final ClusterView cluster;

    public ListConfigResourcesHandler(ClusterView cluster) {
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<ListConfigResourcesResponse> handle(
            RequestContext context, ListConfigResourcesRequest request) {
        boolean all = context.apiVersion() > 0 && request.resourceTypes().isEmpty();
        for (Byte type : request.resourceTypes()) {
            if (!BROKER_TYPES.contains(type) && !OTHER_TYPES.contains(type)) {
                return CompletableFuture.failedFuture(
                        new ApiException(ErrorCode.UNSUPPORTED_VERSION, "Resource type " + type + " is not known"));
            }
        }
        MetadataImage image = cluster.image();
        List<Resource> resources = new ArrayList<>();
        if (all || request.resourceTypes().contains(ConfigResource.TOPIC)) {
            image.topics().forEach(topic -> resources.add(new Resource(topic.name(), ConfigResource.TOPIC)));
        }
        if (all || request.resourceTypes().contains(ConfigResource.GROUP)) {
            image.configuredGroups().forEach(group -> resources.add(new Resource(group, ConfigResource.GROUP)));
        }
        if (request.resourceTypes().isEmpty() || request.resourceTypes().contains(ConfigResource.CLIENT_METRICS)) {
            image.clientMetrics()
                    .keySet()
                    .forEach(name -> resources.add(new Resource(name, ConfigResource.CLIENT_METRICS)));
        }
        for (byte type : BROKER_TYPES) {
            if (all || request.resourceTypes().contains(type)) {
                for (BrokerInfo broker : cluster.allBrokers(image)) {
                    resources.add(new Resource(Integer.toString(broker.id()), type));
                }
            }
        }
        return CompletableFuture.completedFuture(
                ListConfigResourcesResponse.builder().configResources(resources).build());
    }

    @Override
    public Access<ListConfigResourcesRequest, ListConfigResourcesResponse> access() {
        return Access.cluster(Operation.DESCRIBE_CONFIGS);
    }
}
