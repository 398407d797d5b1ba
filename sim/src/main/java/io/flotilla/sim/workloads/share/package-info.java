/** Simulated members of a share group, with the checks of deliveries, renewals and dead letters. */
package io.flotilla.sim.workloads.share;
