/** The kinds of faults, and what injects and heals them. */
package io.flotilla.sim.faults;
