/** The page of mirror links. */
@NullMarked
package io.flotilla.console.mirrors;

import org.jspecify.annotations.NullMarked;
