/** The broker's components: each wires one feature's handlers, metrics and background work to the core. */
package io.flotilla.broker.features;
