/** Compares a mirror with its source record by record, while both move. */
@NullMarked
package io.flotilla.client.mirror.verify;

import org.jspecify.annotations.NullMarked;
