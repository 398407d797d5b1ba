/** Measures and limits the memory that slices of buffers keep alive. */
@NullMarked
package io.flotilla.wire.buffer;

import org.jspecify.annotations.NullMarked;
