/** Checks produced records against the registry, for topics with schema validation. */
@NullMarked
package io.flotilla.registry.validation;

import org.jspecify.annotations.NullMarked;
