package io.flotilla.broker.features;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.mirror.DescribeMirrorsHandler;
import io.flotilla.broker.mirror.LinkReports;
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

    public MirrorComponent(BrokerParts parts, LinkReports links) {
        this.parts = parts;
        this.links = links;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new DescribeMirrorsHandler(parts.metadata(), links, () -> CompletableFuture.completedFuture(Map.of())));
    }
}
