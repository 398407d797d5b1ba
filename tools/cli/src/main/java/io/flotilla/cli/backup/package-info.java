/** The {@code flotilla backup} commands. */
@NullMarked
package io.flotilla.cli.backup;

import org.jspecify.annotations.NullMarked;
