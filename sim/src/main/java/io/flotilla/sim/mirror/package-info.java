/** The clients, operators, faults and checks of a simulation with two clusters and a mirror link. */
@NullMarked
package io.flotilla.sim.mirror;

import org.jspecify.annotations.NullMarked;
