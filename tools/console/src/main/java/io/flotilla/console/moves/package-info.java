/** The console's pages that preview, start, follow and cancel moves of replicas. */
@NullMarked
package io.flotilla.console.moves;

import org.jspecify.annotations.NullMarked;
