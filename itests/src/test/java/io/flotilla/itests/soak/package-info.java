/**
 * Every feature at once, under faults, for as long as you like. {@link io.flotilla.itests.soak.SoakRun} is the script; brokers, clients and
 * the store run inside a {@link io.flotilla.itests.chaos.Sandbox}.
 */
package io.flotilla.itests.soak;
