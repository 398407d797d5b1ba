package io.flotilla.bench.cluster;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Changes a broker's {@code server.properties} before its first start. */
@NullMarked
@FunctionalInterface
public interface PropertiesEditor {
    int SPARE_PORTS = 3;

    /**
     * Returns the new text.
     *
     * @param sparePorts {@link #SPARE_PORTS} free ports of this broker's own, for further listeners
     */
    String edit(int id, String properties, List<Integer> sparePorts);
}
