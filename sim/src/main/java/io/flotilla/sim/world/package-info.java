/** The simulated ports: time, processes, network, disks and the object store, and the brokers and clients that run on them. */
package io.flotilla.sim.world;
