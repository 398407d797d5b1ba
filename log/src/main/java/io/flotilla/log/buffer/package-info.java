/** Measures and limits the memory that slices of buffers keep alive. */
@NullMarked
package io.flotilla.log.buffer;

import org.jspecify.annotations.NullMarked;
