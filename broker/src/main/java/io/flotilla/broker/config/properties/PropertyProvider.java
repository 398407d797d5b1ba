package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The broker properties of another module, found through {@link java.util.ServiceLoader}. They are checked, described and read from
 * the environment like the broker's own. Every process that reads broker properties loads this service, so it must do no other work.
 */
@NullMarked
public interface PropertyProvider {
    /** Called once per process. No name may be one that the broker or another module has. */
    List<Property<?>> properties();
}
