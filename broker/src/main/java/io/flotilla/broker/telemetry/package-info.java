/** The requests of client telemetry (KIP-714), and those that describe clients to the console and the command line. */
@NullMarked
package io.flotilla.broker.telemetry;

import org.jspecify.annotations.NullMarked;
