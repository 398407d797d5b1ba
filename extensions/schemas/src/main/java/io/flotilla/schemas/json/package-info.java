/** JSON Schema: references, validation and compatibility. */
@NullMarked
package io.flotilla.schemas.json;

import org.jspecify.annotations.NullMarked;
