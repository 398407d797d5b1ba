/** Avro schemas: their identity, their compatibility, and payloads as JSON. */
@NullMarked
package io.flotilla.schemas.avro;

import org.jspecify.annotations.NullMarked;
