package io.flotilla.sim;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A cluster's disks as they were before its first start. */
@NullMarked
final class EmptyDisks {
    private final Map<SimBroker, MemoryFileSystem> disks = new LinkedHashMap<>();

    EmptyDisks(SimCluster cluster) {
        cluster.all().forEach(broker -> disks.put(broker, broker.disk().copy()));
    }

    /** Replaces the disks of the stopped brokers. */
    void install() {
        disks.forEach((broker, empty) -> broker.disk().restore(empty.copy()));
    }
}
