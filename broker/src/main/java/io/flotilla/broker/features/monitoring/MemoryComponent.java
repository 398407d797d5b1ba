package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.MemoryProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.memory.Pool.Area;
import io.flotilla.broker.metadata.MetadataImage;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the memory plan, keeps its limits in step with the configuration, and counts the metadata in its pool. */
@NullMarked
public final class MemoryComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryComponent.class);

    private final BrokerParts parts;
    private final Lease metadata;

    public MemoryComponent(BrokerParts parts) {
        this.parts = parts;
        this.metadata = parts.memory().pool(Pool.METADATA).lease(0);
        metadataChanged(MetadataImage.EMPTY);
    }

    @Override
    public void start() {
        LOG.info("The heap has {}", parts.memory().describe(Area.HEAP));
        LOG.info("Direct memory has {}", parts.memory().describe(Area.DIRECT));
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        MemoryProperties.apply(parts.layers(image), parts.memory());
        metadata.resize(image.size().bytes());
    }
}
