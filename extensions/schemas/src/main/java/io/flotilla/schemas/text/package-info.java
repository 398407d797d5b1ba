/** Reads and quotes JSON within limits. */
@NullMarked
package io.flotilla.schemas.text;

import org.jspecify.annotations.NullMarked;
