/**
 * The simulator: whole brokers, their network, disks and clocks, and the clients that use them, in one thread and in virtual
 * time, all from one seed. What is simulated is what {@code broker.env} and {@code log.fs} name as ports; everything above
 * them is the product's own code. No test framework is used here: the simulator ships with the product.
 *
 * <p>{@code Simulation} plays a seed: {@code workloads} and {@code faults} act on a {@code cluster} in the simulated {@code world}
 * while the {@code oracles} check it; then everything heals and must finish its work.
 */
package io.flotilla.sim;
