package io.flotilla.broker.features;

import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.component.ComponentProvider;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.core.CoreView;
import io.flotilla.broker.features.monitoring.HttpComponent;
import io.flotilla.broker.table.TableHost;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The components that may use real sockets and threads, which a simulated broker therefore runs without. Immutable.
 *
 * @param http whether to serve metrics and health
 */
@NullMarked
public record OptionalComponents(boolean http, List<ComponentProvider> providers) {
    public static final OptionalComponents NONE = new OptionalComponents(false, List.of());

    public OptionalComponents {
        providers = List.copyOf(providers);
    }

    /** Builds those that are on, in the order of starting. */
    public List<Component> create(BrokerParts parts, Authenticators authenticators, TableHost tables) {
        List<Component> components = new ArrayList<>();
        if (http) {
            components.add(new HttpComponent(parts));
        }
        for (ComponentProvider provider : providers) {
            Object setting = parts.config().get(provider.enabledBy());
            if (setting != null && !setting.equals(false)) {
                components.add(provider.create(new CoreView(parts, authenticators, tables)));
            }
        }
        return components;
    }
}
