/** The clients, the operator and the checks with which features meet in one run of the ledger. All of it runs on the simulation's thread. */
@NullMarked
package io.flotilla.sim.combined;

import org.jspecify.annotations.NullMarked;
