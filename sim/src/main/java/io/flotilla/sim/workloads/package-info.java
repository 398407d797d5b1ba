/** Simulated producers, consumers and administrators, which record their history for the checker. */
package io.flotilla.sim.workloads;
