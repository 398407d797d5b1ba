package io.flotilla.broker.features.connections;

import io.flotilla.broker.api.quota.DescribeClientQuotasHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.properties.ConnectionLimitProperties;
import io.flotilla.broker.config.properties.QuotaProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.DescribeOwnQuotasRequest;
import io.flotilla.wire.message.DescribeOwnQuotasResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Client quotas: keeps this broker's {@link Quotas} current and describes them. The controller alters them. */
@NullMarked
public final class QuotaComponent implements Component {
    private final BrokerParts parts;

    public QuotaComponent(BrokerParts parts) {
        this.parts = parts;
        limitConnectionRates(parts.layers(parts.metadata().image()));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                parts.upToDate(new DescribeClientQuotasHandler(parts.metadata())),
                parts.upToDate(
                        Handler.of(DescribeOwnQuotasRequest.class, Access.checkedByHandler(), this::describeOwn)));
    }

    private CompletableFuture<DescribeOwnQuotasResponse> describeOwn(
            RequestContext context, DescribeOwnQuotasRequest request) {
        List<ClusterQuotaRecord> own = parts.metadata()
                .image()
                .quotas()
                .applyingTo(
                        context.principal().name(),
                        request.clientId(),
                        context.requester().address());
        return CompletableFuture.completedFuture(DescribeOwnQuotasResponse.builder()
                .mayDescribeAll(context.permissions().hasOnCluster(Operation.DESCRIBE_CONFIGS))
                .quotas(own.stream()
                        .map(quota -> new DescribeOwnQuotasResponse.Quota(
                                quota.user(), quota.clientId(), quota.ip(), quota.key(), quota.value()))
                        .toList())
                .build());
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        parts.quotas().update(image.quotas());
        limitConnectionRates(parts.layers(image));
    }

    private void limitConnectionRates(ConfigLayers layers) {
        parts.quotas().setMaxConnectionRate(layers.value(QuotaProperties.MAX_CONNECTION_RATE));
        for (ListenerConfig listener : parts.config().listeners().all()) {
            parts.quotas()
                    .setMaxConnectionRate(
                            listener.name(), layers.value(ConnectionLimitProperties.maxCreationRate(listener.name())));
        }
    }
}
