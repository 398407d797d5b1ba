/** The console's pages that list, show and change topics. */
@NullMarked
package io.flotilla.console.topics;

import org.jspecify.annotations.NullMarked;
