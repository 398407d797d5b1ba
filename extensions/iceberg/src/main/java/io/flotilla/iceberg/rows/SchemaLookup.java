package io.flotilla.iceberg.rows;

import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaFinder.Found;
import io.flotilla.schemas.model.SchemaId;

/** Finds the schemas that one topic's values name. */
@FunctionalInterface
public interface SchemaLookup {
    /**
     * May block. Throws an unchecked exception while the registry is unavailable, so that the caller tries the record again later.
     *
     * @throws InvalidSchemaException if the registry certainly lacks the schema, or it cannot be parsed. The message goes into the row
     */
    Found find(SchemaId id) throws InvalidSchemaException;
}
