/** A cluster of simulated brokers with settings drawn from the seed, and what is known of its health. */
package io.flotilla.sim.cluster;
