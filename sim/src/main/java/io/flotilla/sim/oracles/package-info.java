/** Invariants that the simulator checks while a run goes on. */
package io.flotilla.sim.oracles;
