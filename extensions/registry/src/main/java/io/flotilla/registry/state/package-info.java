/** The immutable state of the registry, and the records of {@code _schemas} that build it. Nothing here parses a schema. */
@NullMarked
package io.flotilla.registry.state;

import org.jspecify.annotations.NullMarked;
