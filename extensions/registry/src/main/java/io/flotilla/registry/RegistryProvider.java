package io.flotilla.registry;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.component.ComponentProvider;
import io.flotilla.broker.config.read.Property;

/** Adds the schema registry to a broker that has {@code schema.registry.listener}. */
public final class RegistryProvider implements ComponentProvider {
    @Override
    public Property<?> enabledBy() {
        return RegistryProperties.LISTENER;
    }

    @Override
    public Component create(BrokerCore core) {
        return new RegistryComponent(core);
    }
}
