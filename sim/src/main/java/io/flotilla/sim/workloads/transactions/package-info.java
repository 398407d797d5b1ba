/** Simulated transactional applications. */
package io.flotilla.sim.workloads.transactions;
