package io.flotilla.broker.component;

import io.flotilla.broker.config.read.Property;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Adds a component from another module, found through {@link ServiceLoader}; see {@code docs/internals/components.md}. Every broker
 * constructs its providers, so a constructor must do no work. Called on the thread that starts the broker.
 */
public interface ComponentProvider {
    /** Returns the providers on the class path. */
    static List<ComponentProvider> findAll() {
        return ServiceLoader.load(ComponentProvider.class, ComponentProvider.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    /** The switch of the feature, which is off while unset or false; one of the module's {@link io.flotilla.broker.config.properties.PropertyProvider properties}. */
    Property<?> enabledBy();

    /**
     * Builds the component without starting it. Called only if the switch is on. An exception's message tells the operator why the
     * broker does not start.
     */
    Component create(BrokerCore core);
}
