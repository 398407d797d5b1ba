package io.flotilla.iceberg;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.component.ComponentProvider;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.read.Property;

/** Adds Iceberg topics to a broker that has {@code iceberg.catalog.uri}. */
public final class IcebergProvider implements ComponentProvider {
    @Override
    public Property<?> enabledBy() {
        return IcebergProperties.CATALOG_URI;
    }

    @Override
    public Component create(BrokerCore core) {
        return new IcebergComponent(core);
    }
}
