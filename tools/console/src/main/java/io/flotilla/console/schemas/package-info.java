/** The pages about schemas, and the decoding of records with them. */
@NullMarked
package io.flotilla.console.schemas;

import org.jspecify.annotations.NullMarked;
