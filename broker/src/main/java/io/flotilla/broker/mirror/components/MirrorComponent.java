package io.flotilla.broker.mirror.components;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.SeriesSource;
import io.flotilla.broker.mirror.DescribeMirrorsHandler;
import io.flotilla.broker.mirror.LinkReports;
import io.flotilla.broker.mirror.copy.Copiers;
import io.flotilla.broker.mirror.copy.MirrorSeries;
import io.flotilla.broker.request.Handler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Copies the mirror partitions that this broker leads from their source, and reports on them. */
@NullMarked
public final class MirrorComponent implements Component {
    private final BrokerParts parts;
    private final LinkReports links;
    private final Copiers copiers;
    private boolean stopped;

    public MirrorComponent(BrokerParts parts, LinkReports links) {
        this.parts = parts;
        this.links = links;
        this.copiers = new Copiers(parts.config(), parts.environment());
        parts.shards().watchMirrors(copiers::update);
    }

    public SeriesSource series() {
        return new MirrorSeries(copiers, links, parts.metadata());
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(new DescribeMirrorsHandler(parts.metadata(), links, copiers));
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        if (!stopped) {
            copiers.setLinks(image.mirrors().links());
        }
    }

    @Override
    public CompletableFuture<Void> stop() {
        stopped = true;
        copiers.setLinks(Map.of());
        return CompletableFuture.completedFuture(null);
    }
}
