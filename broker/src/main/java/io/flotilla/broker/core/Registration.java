package io.flotilla.broker.core;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.client.BrokerRegistrar;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.RegisterBrokerRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Sees to it that the cluster knows this process, its address and its log directories. On the metadata partition's loop. */
public final class Registration {
    /** So many times a broker may find that it follows no metadata leader before it asks whether it is still registered. */
    private static final int UNLED_LOOKS = 5;

    private final BrokerConfig config;
    private final BrokerParts parts;
    private final PeerAddresses addresses;
    private final Consumer<String> onRefusal;
    private final FeatureSupport support;
    private boolean asking;
    private int unledLooks;

    /** @param onRefusal hears why the cluster does not take this broker */
    public Registration(
            BrokerConfig config,
            BrokerParts parts,
            PeerAddresses addresses,
            Component components,
            Consumer<String> onRefusal) {
        this.addresses = addresses;
        this.config = config;
        this.parts = parts;
        this.onRefusal = onRefusal;
        FeatureSupport release = FeatureSupport.ofThisRelease(!config.get(BrokerProperties.FEATURE_AUTO_UPGRADE))
                .withHeap(parts.memory().sizeBytes(Pool.Area.HEAP));
        FeatureSupport served = components.servesSchemas() ? release.servingSchemas() : release;
        this.support = components.writesTables() ? served.writingTables() : served;
    }

    /** Asks until there is an answer; completes with the identity of the cluster. */
    public CompletableFuture<ClusterIdentity> ask() {
        asking = true;
        HostPort advertised = config.advertised();
        RegisterBrokerRequest request = RegisterBrokerRequest.builder()
                .brokerId(config.nodeId())
                .incarnation(parts.incarnation())
                .clusterId(parts.clusterId())
                .host(advertised.host())
                .port(advertised.port())
                .rack(config.get(BrokerProperties.BROKER_RACK))
                .directories(parts.directories().workingIds())
                .features(currentSupport().toList(RegisterBrokerRequest.Feature::new))
                .holdsLevels(support.holdsLevels())
                .endpoints(config.listeners().advertised().stream()
                        .map(endpoint -> new RegisterBrokerRequest.Endpoint(
                                endpoint.listener(),
                                endpoint.address().host(),
                                endpoint.address().port()))
                        .toList())
                .configuredClusterId(config.get(BrokerProperties.CLUSTER_ID))
                .build();
        BrokerRegistrar registrar = new BrokerRegistrar(parts.metadataLoop(), parts.controller(), request);
        return registrar
                .register()
                .thenApply(id -> new ClusterIdentity(id, registrar.foundingId()))
                .whenComplete((cluster, failure) -> {
                    asking = false;
                    addresses.introduce(registrar.brokers());
                    if (failure != null) {
                        onRefusal.accept(Futures.cause(failure).getMessage());
                    }
                });
    }

    private FeatureSupport currentSupport() {
        LogDirectories directories = parts.directories();
        return directories.working().allMatch(directories::isCordoned) ? support.cordoned() : support;
    }

    /** Asks again if the cluster knows something else, or may. To be called now and then once it has answered. */
    public void look() {
        // A decommissioned broker may never receive the record that unregisters it; the refusal tells it.
        boolean isLeaving = parts.metadata().image().balance().isLeaving(config.nodeId());
        if (!asking && (isLeaving || !isAsItIs() || mayBeForgotten(parts.metadataReplica()))) {
            ask();
        }
    }

    /**
     * Whether the cluster knows this process and its log directories. A request that an earlier process of this broker made may
     * have arrived late and have undone the registration; a directory may have failed since.
     */
    private boolean isAsItIs() {
        MetadataImage image = parts.metadata().image();
        return image.isRegistered(config.nodeId(), parts.incarnation())
                && image.featureSupport(config.nodeId()).equals(currentSupport())
                && image.directories(config.nodeId()).equals(parts.directories().workingIds());
    }

    /**
     * Whether this broker has not followed the metadata for a while. The cluster may have been told meanwhile that it is gone for good:
     * then nobody sends it any more, by which it would know.
     */
    private boolean mayBeForgotten(ReplicaView metadata) {
        unledLooks = metadata.leaderId() == QuorumView.NO_NODE ? unledLooks + 1 : 0;
        return unledLooks > UNLED_LOOKS;
    }
}
