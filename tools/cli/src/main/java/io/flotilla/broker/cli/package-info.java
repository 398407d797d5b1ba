/** The stable name of the main class. The command itself lives in {@link io.flotilla.cli}. */
@NullMarked
package io.flotilla.broker.cli;

import org.jspecify.annotations.NullMarked;
