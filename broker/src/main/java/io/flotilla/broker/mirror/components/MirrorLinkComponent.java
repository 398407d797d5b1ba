package io.flotilla.broker.mirror.components;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.mirror.LinkReports;
import io.flotilla.broker.mirror.link.AlterMirrorHandler;
import io.flotilla.broker.mirror.link.CopyGroupOffsetsHandler;
import io.flotilla.broker.mirror.link.LinkServices;
import io.flotilla.broker.mirror.link.Links;
import io.flotilla.broker.mirror.link.ReportReturnHandler;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.broker.sharestate.ShareOffsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The control plane of mirroring: the metadata leader follows the source of each link, and drives promotions. */
@NullMarked
public final class MirrorLinkComponent implements Component {
    private final LinkServices services;
    private final Links links;
    private final MetadataCache metadata;

    public MirrorLinkComponent(
            BrokerParts parts,
            MetadataLeader controller,
            GroupCoordinators groups,
            ShareCoordinators queues,
            ShareOffsets shares) {
        this.services = new LinkServices(
                parts.config(),
                parts.environment(),
                parts.metadataLoop(),
                parts.view(),
                controller,
                parts.controller()::askBroker,
                groups,
                queues,
                shares,
                new RegexWorkers(parts.environment().scheduler().blocking()),
                parts.rules().mirrors());
        this.metadata = parts.metadata();
        this.links = new Links(services, parts::leadsMetadata);
    }

    /** Tells DescribeMirrors how the links are doing. */
    public LinkReports reports() {
        return links;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new AlterMirrorHandler(services, links),
                new ReportReturnHandler(services, links),
                new CopyGroupOffsetsHandler(services.groups(), services.queues(), metadata));
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        links.metadataChanged(image);
    }

    @Override
    public CompletableFuture<Void> stop() {
        links.stop();
        return CompletableFuture.completedFuture(null);
    }
}
