package io.flotilla.iceberg.rows;

import io.flotilla.schemas.model.SchemaId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a writer turns values into columns.
 *
 * @param defaultSchema finds the schema of values without an id; null to give them error rows. May block, or throw to delay the export
 */
public record Decoding(SchemaLookup schemas, @Nullable Supplier<DefaultSchema> defaultSchema) {
    /**
     * The schema of values without an id.
     *
     * @param message which Protobuf message; null for the first
     */
    public record DefaultSchema(SchemaId id, @Nullable String message) {}
}
