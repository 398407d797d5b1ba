/** The console's pages about brokers: state, disks, settings, log levels, maintenance and decommission. */
@NullMarked
package io.flotilla.console.brokers;

import org.jspecify.annotations.NullMarked;
