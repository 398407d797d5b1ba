package io.flotilla.broker.component;

import io.flotilla.broker.config.properties.PropertyProvider;
import io.flotilla.broker.config.read.Property;
import java.util.List;

/** Stands in for a module; {@code META-INF/services} names it twice. */
public final class StartCounterModule implements ComponentProvider, PropertyProvider {
    static final Property<Boolean> ENABLE =
            Property.bool("start.counter.enable").byDefault("false").doc("Whether the broker counts its starts.");

    static final Property<Integer> STEP =
            Property.integer("start.counter.step").range(1, 10).byDefault("1").doc("What each start adds.");

    @Override
    public List<Property<?>> properties() {
        return List.of(ENABLE, STEP);
    }

    @Override
    public Property<Boolean> enabledBy() {
        return ENABLE;
    }

    @Override
    public Component create(BrokerCore core) {
        return new StartCounter(core);
    }
}
