/** The console's first page: health, traffic, brokers and moves. */
@NullMarked
package io.flotilla.console.overview;

import org.jspecify.annotations.NullMarked;
