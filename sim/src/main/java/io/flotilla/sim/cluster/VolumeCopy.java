package io.flotilla.sim.cluster;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.oracles.Checkpoint;
import io.flotilla.sim.world.SimBroker;
import org.jspecify.annotations.NullMarked;

/** A broker's files at one moment, with what had been committed by then; see {@link SimCluster#restore}. */
@NullMarked
public record VolumeCopy(SimBroker broker, MemoryFileSystem files, Checkpoint checkpoint) {}
