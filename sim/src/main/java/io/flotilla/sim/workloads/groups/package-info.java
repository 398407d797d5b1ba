/** Simulated members of classic, consumer and streams groups. */
package io.flotilla.sim.workloads.groups;
