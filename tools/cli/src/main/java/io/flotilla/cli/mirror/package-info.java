/** The commands that mirror another cluster. */
@NullMarked
package io.flotilla.cli.mirror;

import org.jspecify.annotations.NullMarked;
